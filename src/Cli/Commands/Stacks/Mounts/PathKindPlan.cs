using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Paths;

namespace Orchestrator.Cli.Commands.Stacks.Mounts;

/// <summary>Decides whether the source of a bind mount is a path of a node, or travels with the stack.</summary>
internal static class PathKindPlan
{
    /// <summary>The nodes are asked only about a path whose meaning the stack has not recorded.</summary>
    internal static bool NeedsNodes(BoundPath path, MountContext context)
    {
        if (NodePaths.IsEngineSocket(path.Source) || (IsRecorded(path, context) && !path.Written.IsLocal))
            return false;
        return path.Written.Place is not null || path.Written.AsksForVolume || path.Uses.Any(use => use.Deployed is null);
    }

    /// <param name="canSend">Whether this client can send the path, or knows that there is nothing to send.</param>
    internal static bool Travels(BoundPath path, MountContext context, bool canSend)
    {
        if (path.Written.IsLocal || NodePaths.IsEngineSocket(path.Source))
            return false;
        if (IsRecorded(path, context) || path.Written.AsksForVolume)
            return true;
        if (path.Written.Place is null || !canSend || path.Uses.Any(use => IsPropagated(use.Mount)))
            return false;

        // A service whose path no node has has never run with it, so nothing is lost.
        return path.IsDeployedAsBind ? path.IsOnNoNode : path.Holders.Count == 0;
    }

    private static bool IsPropagated(Mount mount) => mount.BindOptions?.Propagation is not (null or "private" or "rprivate");

    /// <summary>An earlier deploy has sent the path, or has made a volume of it or of a folder above it.</summary>
    private static bool IsRecorded(BoundPath path, MountContext context) => !path.IsDeployedAsBind && context.KnownMounts.Any(mount =>
        !PathMounts.IsPlacement(mount) && PathMounts.Label(mount, PathMounts.PathLabel) is { } recorded
        && ProjectPath.Below(ProjectPath.Parse(recorded).Place, path.Place) is { } rest && (rest.Length == 0 || mount.Type == "volume"));
}
