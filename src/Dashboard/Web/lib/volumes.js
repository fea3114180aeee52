// What is under way for a volume that belongs to slots. Each function takes an item of GET /orch/volumes.

/** A restore has been requested, and has neither failed nor put its data in place. */
export function isRestoring({ Volume: { Restore: restore, Reset: reset, Origin: origin, Epoch: epoch, Status: status } }) {
    if (restore && !restore.Error)
        return true;
    return reset ? reset.Origin?.Kind === 'restore' : origin?.Kind === 'restore' && status?.ActiveEpoch !== epoch;
}

export const isMoving = ({ Volume: { Move: move } }) => Boolean(move) && !move.IsCancelled;

/** A backup has been requested, and has not ended. */
export const isBackingUp = ({ Volume: { BackupRequest: request = 0, Policy: policy, Status: status } }) =>
    Boolean(policy?.Backup) && request > (status?.Backup?.Request ?? 0);

export const isBusy = row => isRestoring(row) || isMoving(row) || isBackingUp(row);

/** Its node serves it to the tasks on all nodes. */
export const isShared = row => Boolean(row.Volume.Share);

/** The ids of the services that mount it. */
export const servicesOf = ({ Volume: { Users: users = [], Share: share } }) =>
    [...new Set([...users.map(user => user.ServiceID), ...share?.Services ?? []])];

/** The source of a move has the volume's name until its node has heard of the move's end. */
export const isHandingOver = row =>
    isMoving(row) || (row.Volume.FormerCopies ?? []).some(copy => copy.Kind === 'source' && !copy.KeptAs);

/** A text that changes whenever the volume's data or one of its copies gets another place. */
export const placesOf = ({ Volume: volume }) => JSON.stringify(
    [volume.Name, volume.Primary, volume.Status?.ActiveEpoch, volume.Move?.Target, volume.Standbys, volume.FormerCopies]);
