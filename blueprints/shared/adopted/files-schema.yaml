type: object
minProperties: 1
propertyNames: { pattern: "^/", expected: an absolute path }
additionalProperties:
  type: [string, object]
  additionalProperties: false
  properties:
    content: { type: string }
    link: { type: string, minLength: 1 }
    mode: { type: string, pattern: "^0?[0-7]{3}$", expected: 'permissions in quotes, such as "0640"' }
    encoding: { type: string, enum: [latin1] }
    lineEnds: { type: string, enum: [crlf] }
