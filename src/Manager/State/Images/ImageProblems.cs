using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Model.Problems;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Shared.ProjectFiles;

namespace Orchestrator.Manager.State.Images;

/// <summary>Describes the images that are not where they should be.</summary>
internal static class ImageProblems
{
    /// <summary>The images whose second copy has failed, and the services whose image is lost.</summary>
    internal static IEnumerable<(string Subject, string Message)> List(ClusterState state)
    {
        var single = state.Images.Values.Where(image => image.Failures.Count > 0)
            .Select(image => (
                Subject: SubjectOf(state, image.Name), Message: DescribeSingleCopy(state, image) ?? DescribePulled(state, image)));
        // A pass over the services, only while an image is lost.
        var services = state.Images.Values.Any(image => image is { IsLocal: true, Holders: [] }) ? state.ServiceIndex.ByName.Values : [];
        return services.Select(service => (Subject: $"image of {service.Spec.Name}", Message: DescribeLoss(state, service))).Concat(single)
            .Where(problem => problem.Message is not null).DistinctBy(problem => problem.Subject, StringComparer.Ordinal)
            .Select(problem => (problem.Subject, problem.Message!));
    }

    /// <summary>The images of the volume's users that the node of a standby has failed to get.</summary>
    internal static IEnumerable<ClusterProblem> ListStandbys(ClusterState state, OwnedVolume volume) =>
        from node in volume.Standbys
        from use in ImageNames.For(state, volume)
        let image = state.Images.GetValueOrDefault(use.Image)
        let reason = image?.FailureOn(node)
        where reason is not null
        select ProblemTypes.StandbyImageMissing.On(
            VolumeReasons.Subject(volume), ("part", $"{node}/{use.Service.Id}"), ("service", use.Service.Spec.Name), ("error", reason),
            ("node", VolumeReasons.Hostname(state, node)), ("image", ImageNames.Shorten(use.Image)), ("local", image.IsLocal),
            ("registry", image.IsLocal || DomainOf(use.Image) == RegistryNames.Hub ? null : DomainOf(use.Image)),
            ("path", PathMounts.IsImageName(use.Image) ? ImageNames.Describe(state, use.Image) : null));

    /// <summary>Null unless the image is on exactly one ready node of several, and in no registry.</summary>
    internal static string? DescribeSingleCopy(ClusterState state, ReplicatedImage image)
    {
        if (!image.IsLocal || state.Nodes.Count == 1 || ImageHolders.Ready(state, image).ToList() is not [var only])
            return null;
        var reason = image.Failures is [var first, ..]
            ? $"node {VolumeReasons.Hostname(state, first.Node)} could not take a copy ({first.Reason})"
            : "no other node has taken a copy yet";
        return ImageNames.DescribeOnlyOn(state, image.Name, $"node {VolumeReasons.Hostname(state, only.Id)}") + $": {reason}";
    }

    /// <summary>Null unless a node has failed to take a missing copy of a pulled image. A standby has a problem of its own.</summary>
    private static string? DescribePulled(ClusterState state, ReplicatedImage image)
    {
        var failure = image.Failures.FirstOrDefault(one => state.Nodes.ContainsKey(one.Node) && !IsStandby(one.Node));
        if (image.IsLocal || failure is null)
            return null;
        var (name, node) = (ImageNames.Shorten(image.Name), VolumeReasons.Hostname(state, failure.Node));
        var architecture = PulledImages.ArchitectureOf(state.Nodes[failure.Node]);
        return PulledImages.ListHolders(state, image, architecture).ToList() switch
        {
            [] => $"no {architecture} node has the image {name}: node {node} could not pull it ({failure.Reason}). "
                + $"If its registry needs a login, run \"{RegistryNames.LoginCommand(DomainOf(image.Name))}\" and deploy again",
            [var only] => $"the image {name} is only on node {VolumeReasons.Hostname(state, only.Id)}, so a failover needs its registry: "
                + $"node {node} could not take a copy ({failure.Reason})",
            _ => null,
        };

        bool IsStandby(NodeId id) => state.VolumeIndex.OnNode(id).Select(volume => state.Volumes[volume])
            .Any(volume => volume.Standbys.Contains(id) && ImageNames.For(state, volume).Any(use => use.Image == image.Name));
    }

    private static string DomainOf(string image) => ImageReference.TryParse(image, out var name, out _) ? name!.Domain : RegistryNames.Hub;

    private static string SubjectOf(ClusterState state, string image) =>
        PathMounts.IsImageName(image) ? ImageNames.Describe(state, image) : $"image {ImageNames.Shorten(image)}";

    /// <summary>Null unless the last copy of the service's present image was removed, or left the cluster with its node.</summary>
    private static string? DescribeLoss(ClusterState state, Service service) =>
        state.Images.GetValueOrDefault(ImageNames.For(service.Spec.TaskTemplate)) is { IsLocal: true, Holders: [] } image
            ? $"no node and no registry has the image {ImageNames.Shorten(image.Name)} of service {service.Spec.Name}: "
                + "load it on a manager, or build and deploy it again"
            : null;
}
