using System.Collections.Immutable;
using Orchestrator.Runtime.Spec;
using Orchestrator.Shared.Model;

namespace Orchestrator.Worker.Engine.Containers.Plan;

/// <summary>The treatment of the file systems that are mounted below a bind's source.</summary>
internal enum Submounts
{
    /// <summary>The container sees them, read-only if the bind is.</summary>
    Included,

    /// <summary>The container sees them as they are on the host, also in a read-only bind.</summary>
    Writable,

    /// <summary>The container sees the directories that they cover.</summary>
    Excluded,
}

/// <summary>Bind mounts of host paths and volumes, with their options for the runtime.</summary>
internal static class BindMounts
{
    private const string Private = "rprivate";

    internal static Submounts SubmountsOf(BindOptions? options) => options switch
    {
        { NonRecursive: true } => Submounts.Excluded,
        { ReadOnlyNonRecursive: true, ReadOnlyForceRecursive: false } => Submounts.Writable,
        _ => Submounts.Included,
    };

    internal static OciMount Create(
        string source, string target, bool readOnly, string propagation = Private, Submounts submounts = Submounts.Included)
    {
        // The option ro changes only the topmost mount; rro changes all (mount_setattr(2) with AT_RECURSIVE).
        ImmutableArray<string> access = !readOnly ? ["rw"] : submounts == Submounts.Included ? ["ro", "rro"] : ["ro"];
        return new()
        {
            Destination = target,
            Source = source,
            Type = "bind",
            Options = [submounts == Submounts.Excluded ? "bind" : "rbind", propagation, .. access],
        };
    }

    /// <param name="source">The directory of the mounted volume, or the path of the bind.</param>
    internal static OciMount Create(StoredMount mount, string source) => Create(
        source, mount.Destination, mount.ReadOnly, mount.Propagation.Length > 0 ? mount.Propagation : Private, SubmountsOf(mount.Bind));
}
