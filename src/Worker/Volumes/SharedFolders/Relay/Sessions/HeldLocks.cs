using Orchestrator.Worker.Volumes.SharedFolders.Relay.Rpc;

namespace Orchestrator.Worker.Volumes.SharedFolders.Relay.Sessions;

/// <summary>A lock that the server has granted.</summary>
/// <param name="Container">Null: a program of the host holds it.</param>
internal sealed record HeldLock(OpenFile File, LockRequest Range, string? Container);

/// <summary>The locks of one client. As in POSIX, a request of an owner replaces what that owner has held in its range.</summary>
internal sealed class HeldLocks
{
    private readonly Dictionary<Guid, List<HeldLock>> byFile = [];

    internal IEnumerable<HeldLock> All => byFile.Values.SelectMany(locks => locks);

    internal IEnumerable<HeldLock> TakenWith(OpenFile file) => Of(file).Where(held => held.File == file);

    internal void Set(HeldLock next)
    {
        var others = Of(next.File).SelectMany(held => Subtract(held, next.Range));
        Store(next.File, next.Range.Type == LockType.Unlock ? others : others.Append(next));
    }

    /// <summary>A process loses its <c>fcntl</c> locks of a file when it closes any descriptor of it.</summary>
    internal void RemoveOwner(OpenFile file, long owner) => Store(file, Of(file).Where(held => held.Range.Owner != owner));

    internal void RemoveTakenWith(OpenFile file) => Store(file, Of(file).Where(held => held.File != file));

    private static IEnumerable<HeldLock> Subtract(HeldLock held, LockRequest cut)
    {
        var range = held.Range;
        if (range.Owner != cut.Owner)
        {
            yield return held;
            yield break;
        }

        if (range.Start < cut.Start)
            yield return held with { Range = range with { End = Math.Min(range.End, cut.Start - 1) } };
        if (range.End > cut.End)
            yield return held with { Range = range with { Start = Math.Max(range.Start, cut.End + 1) } };
    }

    private List<HeldLock> Of(OpenFile file) => byFile.GetValueOrDefault(file.Id) ?? [];

    private void Store(OpenFile file, IEnumerable<HeldLock> locks)
    {
        if (locks.ToList() is [_, ..] left)
            byFile[file.Id] = left;
        else
            byFile.Remove(file.Id);
    }
}
