namespace Orchestrator.Cli.Commands.Stacks.Mounts;

/// <summary>While a node runs an older release, no file travels, and every path is one of a node, as it was in that release.</summary>
internal static class OlderClusterPlan
{
    /// <param name="exists">Tests a path on the daemon's host; null if that is another host.</param>
    internal static void Check(MountContext context, Func<string, bool>? exists)
    {
        var upgrade = $"needs orch 0.13.0 on every node: upgrade {context.Deployed.OutdatedNodes ?? "the cluster"} first";
        foreach (var path in context.File.Paths.Values.Where(path => path.AsksForVolume))
            context.Problems.Add($"{path.At}: the x-orch of a mount {upgrade}");
        context.Warnings.AddRange(
            from service in context.File.Services
            from mount in service.Container.Mounts
            where mount is { Type: "bind", Source: not null, BindOptions: not { CreateMountpoint: true } }
                && context.File.Paths.GetValueOrDefault(mount.Source) is { Place: not null, IsLocal: false }
                && exists?.Invoke(mount.Source) != true
            select $"service {service.Name} mounts {mount.Source}, which "
                + (exists is null ? "is not sent to the cluster" : "does not exist on this host") + $". Sending it {upgrade}");
    }
}
