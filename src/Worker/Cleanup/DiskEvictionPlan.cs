using Orchestrator.Shared.Model.Formats;
using Orchestrator.Worker.Engine.Disk;

namespace Orchestrator.Worker.Cleanup;

internal enum EvictionAction
{
    /// <summary>It is killed and its files are deleted. Its service starts another task, which would not have got them.</summary>
    Replace,

    /// <summary>It keeps its files, which may be data.</summary>
    Stop,

    /// <summary>It runs on, because a stop would cost it its files.</summary>
    Name,
}

/// <summary>Chooses the container that gives way on a disk below its floor, after everything else has.</summary>
internal sealed record DiskEvictionPlan(DiskItem Container, EvictionAction Action)
{
    /// <summary>A container whose files have not changed for this time is not the one that fills the disk.</summary>
    private static readonly TimeSpan MaxIdle = TimeSpan.FromMinutes(10);

    internal string Subject => Container.Container!.Service ?? Container.Name;

    /// <summary>Null unless a container that writes has at least as many files of its own as the floor has space.</summary>
    /// <param name="containers">Measured.</param>
    /// <param name="restarted">The ids of containers that a person has started again after their stop, perhaps to delete files.</param>
    internal static DiskEvictionPlan? Plan(
        IEnumerable<DiskItem> containers, DiskCapacity disk, CleanupFacts facts, IReadOnlyCollection<string> restarted)
    {
        if (!disk.Bytes.IsBelowFloor && !disk.Inodes.IsBelowFloor)
            return null;
        var lacksBytes = disk.Bytes.IsBelowFloor;
        long Size(DiskItem item) => lacksBytes ? item.Usage.Bytes : item.Usage.Inodes;
        var chosen = containers.Where(item => item.IsActive && facts.AskedAt - item.Usage.Changed < MaxIdle)
            .Where(item => Size(item) >= (lacksBytes ? disk.Bytes : disk.Inodes).Floor).MaxBy(Size);
        if (chosen is not { Container: { } container })
            return null;
        if (facts.IsDisposable(chosen))
            return new(chosen, EvictionAction.Replace);
        var outlastsStop = container.Task is null || container.IsReplica;
        var mayStop = outlastsStop && !restarted.Contains(container.Id, StringComparer.Ordinal);
        return new(chosen, mayStop ? EvictionAction.Stop : EvictionAction.Name);
    }

    /// <summary>The condition's message. It has no size, because each new text is an entry in the cluster's log.</summary>
    internal string Explain(DiskCapacity disk)
    {
        var (service, name) = (Container.Container!.Service, ShellQuoting.Quote(Container.Name));
        var filled = $"{(service is null ? "container" : "a task of service")} {Subject} has "
            + $"{(disk.Bytes.IsBelowFloor ? "filled the disk" : "used up the disk's inodes")} with files outside its volumes";
        var removal = service is null
            ? $"\"orch rm --force {name}\" on that node deletes them"
            : $"\"orch service update --force {ShellQuoting.Quote(service)}\" starts it without them";
        return Action switch
        {
            EvictionAction.Replace => $"{filled}, so it was killed and those files were deleted: make it write less, or give it a volume",
            EvictionAction.Stop =>
                $"{filled}, so it was stopped. It keeps them, because they may be data: \"orch cp\" saves them, and {removal}",
            EvictionAction.Name => $"{filled}. It runs on, because they may be data: \"orch cp\" saves them, and {removal}",
            _ => throw new System.Diagnostics.UnreachableException(),
        };
    }
}
