using Orchestrator.Cli.Compose;

namespace Orchestrator.Cli.Commands.Stacks;

/// <summary>Warns of bind mounts from the stack file's folder that a node probably lacks: a deploy does not send their files.</summary>
internal static class BindWarningPlan
{
    /// <param name="folder">The folder of the first stack file. Other paths are meant as paths of the nodes.</param>
    /// <param name="exists">Tests a path on the daemon's host; null if that is another host.</param>
    internal static IEnumerable<string> Find(ComposeFile file, string folder, Func<string, bool>? exists) =>
        from service in folder == "/" ? [] : file.Services
        from mount in service.Container.Mounts
        where mount is { Type: "bind", Source: not null, BindOptions: not { CreateMountpoint: true } }
            && $"{mount.Source}/".StartsWith($"{folder}/", StringComparison.Ordinal) && exists?.Invoke(mount.Source!) != true
        select $"WARNING: service {service.Name} mounts {mount.Source}, which "
            + (exists is null ? "is not sent to the cluster" : "does not exist on this host")
            + ". The source of a bind mount is a path on the node that runs the task: create it there, or use a config or a volume.";
}
