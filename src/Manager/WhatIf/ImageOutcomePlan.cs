using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Images;
using Orchestrator.Manager.State.Nodes;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.WhatIf;

/// <summary>Describes the consequences of a scenario for the images whose copies it takes, and for those that a standby lacks.</summary>
internal static class ImageOutcomePlan
{
    internal static IEnumerable<WhatIfFinding> Plan(WhatIfRun run) => Lost(run).Concat(LeftToRegistry(run)).Concat(MissingAtStandby(run));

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

    /// <summary>A registry is no copy: it may be down, may have deleted the digest, and may refuse a login that has expired.</summary>
    private static IEnumerable<WhatIfFinding> LeftToRegistry(WhatIfRun run)
    {
        var state = run.Before;
        foreach (var service in run.Scenario.Lost.Count > 0 ? state.ServiceIndex.ByName.Values : [])
        {
            var name = ImageNames.For(service.Spec.TaskTemplate);
            if (!state.Images.TryGetValue(name, out var image) || !PulledImages.Contains(image))
                continue;
            if (FindLastCopy(run, service, image) is not { } last)
                continue;
            var needsLogin = image.IsPrivate || state.LoginOf(service) is not null;
            yield return new(
                needsLogin ? WhatIfVerdict.Fails : WhatIfVerdict.Degraded,
                $"{service.Spec.Name} could start a task only with {(needsLogin ? "a valid login at " : "")}its registry: "
                + $"the image {ImageNames.Shorten(name)} is only on {run.Hostname(last.Id)}") { Service = service.Spec.Name };
        }
    }

    /// <summary>A lost holder without which a node that could run the service has no copy of its architecture to get.</summary>
    private static Node? FindLastCopy(WhatIfRun run, Service service, ReplicatedImage image)
    {
        return ImageHolders.Ready(run.Before, image).Where(holder => run.Scenario.Lost.Contains(holder.Id))
            .FirstOrDefault(lost => IsNeeded(PulledImages.ArchitectureOf(lost)));

        bool IsNeeded(string architecture) =>
            PulledImages.ListHolders(run.Before, image, architecture).All(holder => run.Scenario.Lost.Contains(holder.Id))
            && !ListRemaining(run, service, image.Name).Any(node => PulledImages.ArchitectureOf(node) == architecture)
            && run.After.Nodes.Values.Any(node => node.TakesTasks && PulledImages.ArchitectureOf(node) == architecture
                && NodeFit.Allows(node, service.Spec.TaskTemplate));
    }

    private static bool RunsElsewhere(WhatIfRun run, Service service, string image) => ListRemaining(run, service, image).Any();

    /// <summary>The nodes that run the image for the service, and outlast the scenario.</summary>
    private static IEnumerable<Node> ListRemaining(WhatIfRun run, Service service, string image) => run.Before.Tasks.OfService(service.Id)
        .Where(task => task.IsServing && ImageNames.All(task.Spec).Contains(image))
        .Select(task => run.After.Nodes.GetValueOrDefault(task.NodeId)).OfType<Node>().Where(node => node.Status.State == NodeState.Ready);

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
