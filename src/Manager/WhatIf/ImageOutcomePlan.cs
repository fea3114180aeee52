using Orchestrator.Manager.State.Images;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.WhatIf;

/// <summary>Describes the consequences of a scenario for the images that no registry has, and for those that a standby lacks.</summary>
internal static class ImageOutcomePlan
{
    internal static IEnumerable<WhatIfFinding> Plan(WhatIfRun run) => Lost(run).Concat(MissingAtStandby(run));

    /// <summary>It passes over the services only if the scenario takes all holders of an image.</summary>
    private static IEnumerable<WhatIfFinding> Lost(WhatIfRun run)
    {
        var state = run.Before;
        var lost = ImageHolders.OnlyOn(state, run.Scenario.Lost).ToHashSet(StringComparer.Ordinal);
        return
            from service in lost.Count == 0 ? [] : state.ServiceIndex.ByName.Values
            from image in ImageNames.For(state, service)
            where lost.Contains(image) && !RunsElsewhere(run, service, image)
            let isPresent = ImageNames.All(service.Spec.TaskTemplate).Contains(image)
            let nodes = string.Join(", ", state.Images[image].Holders.Select(run.Hostname))
            select new WhatIfFinding(
                isPresent ? WhatIfVerdict.Fails : WhatIfVerdict.Degraded,
                $"{service.Spec.Name} could not {(isPresent ? "start a task" : "go back to an earlier version")}: "
                + ImageNames.DescribeOnlyOn(state, image, nodes)) { Service = service.Spec.Name };
    }

    private static bool RunsElsewhere(WhatIfRun run, Service service, string image) => run.Before.Tasks.OfService(service.Id).Any(
        task => task.IsServing && run.After.Nodes.GetValueOrDefault(task.NodeId) is { Status.State: NodeState.Ready }
            && ImageNames.All(task.Spec).Contains(image));

    private static IEnumerable<WhatIfFinding> MissingAtStandby(WhatIfRun run) =>
        from name in run.Scenario.Lost.SelectMany(run.Before.VolumeIndex.OnNode).Distinct(StringComparer.Ordinal)
        let volume = run.Before.Volumes[name]
        let primary = run.After.Volumes.GetValueOrDefault(name)?.Primary
        where run.Scenario.Lost.Contains(volume.Primary)
        from standby in volume.Standbys.Except(run.Scenario.Lost)
        where primary == standby || primary == volume.Primary
        from use in ImageNames.For(run.Before, volume)
        let reason = run.Before.Images.GetValueOrDefault(use.Image)?.FailureOn(standby)
        where reason is not null
        select new WhatIfFinding(
            WhatIfVerdict.Fails,
            $"{use.Service.Spec.Name} would be down: {run.Hostname(standby)} has the standby copy of volume {name}, "
            + $"but cannot get {ImageNames.Describe(run.Before, use.Image)} ({reason})") { Service = use.Service.Spec.Name, Volume = name };
}
