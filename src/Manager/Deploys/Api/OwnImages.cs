using Orchestrator.Manager.Api;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Images;
using Orchestrator.Manager.Users.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Model.Users;

namespace Orchestrator.Manager.Deploys.Api;

/// <summary>
/// Finds the images that a deployer has under names that it may use. Another stack may have the same content, and the digest alone would
/// then count as that stack's.
/// </summary>
internal static class OwnImages
{
    /// <param name="user">Null for a client whose rights are not checked.</param>
    /// <returns>The value of <see cref="Command.OwnImages"/>.</returns>
    internal static async Task<IReadOnlyList<string>?> FindAsync(
        ClusterState state, UserSpec? user, IEnumerable<ServiceSpec> specs, PinImage pin, CancellationToken stop)
    {
        if (user is null)
            return null;
        var (scope, found) = (new DeployerScope(state, user), new List<string>());
        foreach (var name in specs.Select(spec => ImageNames.For(spec.TaskTemplate)).Distinct(StringComparer.Ordinal))
        {
            if (name.Split('@') is not [var tag, var digest] || !ImageReference.TryParse(name, out var image, out _))
                continue;

            var needsProof = ImagePolicy.IsProvedByLookup(scope, image!) && ImagePolicy.RefuseUse(scope, name) is not null;
            if (needsProof && (await pin(tag, RegistryAuth.Anonymous, stop))?.Digest == digest)
                found.Add(name);
        }

        return found.Count > 0 ? found : null;
    }
}
