using Orchestrator.Cli.Compose;
using Orchestrator.Shared.Model.Paths;

namespace Orchestrator.Cli.Commands.Stacks.Mounts;

/// <summary>While a node runs a release before 0.13.0, no file travels, and every path is one of a node, as in that release.</summary>
internal static class OlderClusterPlan
{
    internal static IEnumerable<string> Check(ComposeFile file, StackMounts deployed)
    {
        foreach (var path in file.Paths.Values)
        {
            var hasNewKey = path is { IsShared: true } or { MovedFrom: not null };
            var hasExtension = hasNewKey || path.AsksForVolume;
            if (hasNewKey && !deployed.ResolvesMounts)
                yield return $"{path.At}: a mount with shared or moved_from needs orch 0.14.0 on every manager: upgrade them first";
            else if (hasExtension && deployed.OutdatedNodes is not null)
                yield return $"{path.At}: the x-orch of a mount {NeedsUpgrade(deployed)}";
        }
    }

    /// <param name="exists">Tests a path on the daemon's host; null if that is another host.</param>
    internal static IEnumerable<string> Warn(ComposeFile file, StackMounts deployed, Func<string, bool>? exists) =>
        from service in deployed.OutdatedNodes is null ? [] : file.Services
        from mount in service.Container.Mounts
        where mount is { Type: "bind", Source: not null, BindOptions: not { CreateMountpoint: true } }
        where file.Paths.GetValueOrDefault(mount.Source!) is { Place: not null, IsLocal: false }
        where exists?.Invoke(mount.Source!) != true
        select $"service {service.Name} mounts {mount.Source}, which "
            + (exists is null ? "is not uploaded to the cluster" : "does not exist on this host")
                + $". Uploading it {NeedsUpgrade(deployed)}";

    private static string NeedsUpgrade(StackMounts deployed) => $"needs orch 0.13.0 on every node: upgrade {deployed.OutdatedNodes} first";
}
