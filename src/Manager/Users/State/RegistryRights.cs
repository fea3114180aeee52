using Orchestrator.Manager.State;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Manager.Users.State;

/// <summary>A manager's decision on a change of a name in the cluster's registry. The node's own check only saves an upload.</summary>
/// <param name="By">The client in the audit trail. Null for a manager's own engine, whose API has recorded the call.</param>
internal sealed record RegistryRights(string? By, string? Refusal)
{
    internal static bool IsTrusted(Node? node) => node is { ManagerStatus: not null, Spec.Role: NodeRole.Manager };

    internal static RegistryRights Check(ClusterState state, ManifestRequest request, DateTimeOffset now)
    {
        if (request.Secret is { } secret)
            return CheckToken(state, request.Repository, RegistryTokens.Hash(secret), now);
        if (request.Caller is not { } caller || IsTrusted(state.Nodes.GetValueOrDefault(caller)))
            return new(request.By, null);
        var node = VolumeReasons.Hostname(state, caller);
        return new(
            $"node:{node}",
            state.Registry?.Spec?.Strict == true ? $"{node} is a worker, so a change of {request.Repository} needs a token" : null);
    }

    private static RegistryRights CheckToken(ClusterState state, string repository, string hash, DateTimeOffset now)
    {
        var tokens = (state.Registry?.Tokens ?? []).Concat(UserRegistryTokens.List(state))
            .Where(token => token.Hash == hash && !(token.ExpiresAt <= now)).ToList();
        if (!tokens.Exists(token => token.Allows(RegistryAccess.Push, repository)))
            return new(null, $"the token does not allow pushing to {repository}");
        var id = tokens[0].Id;
        if (SpecAuthors.FindDeployer(state, id) is not { } deployer)
            return new(id.Contains(':', StringComparison.Ordinal) ? id : $"registry-token:{id}", null);
        return new(id, ImagePolicy.RefusePush(new(state, deployer), repository));
    }
}
