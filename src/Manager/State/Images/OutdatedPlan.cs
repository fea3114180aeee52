using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Manager.State.Images;

/// <summary>A service of a stack whose image comes from a registry's tag.</summary>
/// <param name="Login">The credentials that are stored with the service.</param>
internal sealed record TaggedService(OutdatedService Row, RegistryAuth? Login);

/// <summary>Decides which services follow a tag, and whether that tag has moved.</summary>
internal static class OutdatedPlan
{
    /// <summary>Leaves out images that the cluster has built or loaded, and those that the stack file names by their digest.</summary>
    internal static IEnumerable<TaggedService> ListTagged(ClusterState state, IEnumerable<Service> services)
    {
        foreach (var service in services.Where(service => !service.PendingDelete))
        {
            var (labels, image) = (service.Spec.Labels, ImageNames.For(service.Spec.TaskTemplate));
            if (labels.GetValueOrDefault(StackSpec.NamespaceLabel) is not { } stack || !ImageReference.TryParse(image, out var name, out _))
                continue;

            // The labels outlast an update of the service to another image.
            bool HasDigest(string label) => labels.GetValueOrDefault(label)?.Split('@') is [_, var digest] && digest == name!.Digest;
            var isLocal = HasDigest(StackSpec.BuildLabel) || state.Images.GetValueOrDefault(image) is { IsLocal: true };
            if (name!.Tag is not { } tag || isLocal || HasDigest(StackSpec.ImageLabel))
                continue;
            yield return new(
                new() { Stack = stack, Name = service.Spec.Name, Image = name.WithTag(tag).Familiar, RunningDigest = name.Digest },
                state.LoginOf(service));
        }
    }

    /// <summary>Returns null if the service is up to date.</summary>
    /// <param name="running">What this manager knows of the running digest without a request.</param>
    internal static OutdatedService? Judge(OutdatedService row, ImageLookup tag, ImageLookup running, IReadOnlyCollection<string> cpus)
    {
        if (!tag.IsFound)
            return row with { Error = tag.Error ?? "the lookup has failed" };
        if (tag.IsLocal || tag.Digest == row.RunningDigest || running.HasSameImages(tag, cpus))
            return null;
        var error = row.RunningDigest is null ? "the service has no digest, so each node runs the image that it has pulled" : null;
        return row with { LatestDigest = tag.Digest, Error = error };
    }
}
