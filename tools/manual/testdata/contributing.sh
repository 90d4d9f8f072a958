defer 'plane down'
