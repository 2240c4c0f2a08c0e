// Original file: shoal/v1/link.proto


export interface TaskRunStored {
}

export interface TaskRunStored__Output {
}
