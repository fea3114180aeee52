using Orchestrator.Manager.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Compatibility;
using Orchestrator.Shared.Model.Users;
using Orchestrator.Shared.Streams;

namespace Orchestrator.Manager.Backups.State;

/// <summary>The password of the swarm's backups opens all secrets and the CA's key, so only managers and admins may have it.</summary>
internal static class SwarmPassword
{
    /// <summary>
    /// Names the first volume or service that uses the password of the swarm's backups. Returns null if nothing else uses the password,
    /// or if the cluster has neither workers nor deployers.
    /// </summary>
    /// <param name="comparesContent">
    /// Also looks at other secrets with the same password. The result then says whether a guess is right.
    /// </param>
    internal static string? FindSharer(ClusterState state, bool comparesContent = true)
    {
        if (state.Swarm?.Spec.Backup is not { } policy || state.SecretNamed(policy.Password) is not { Spec.Data: { } data } own
            || (state.Nodes.Values.All(ClusterCapability.CountsAsManager)
                && !state.Users.Values.Any(stored => stored.User.Spec.Role == UserRole.Deployer)))
            return null;

        // Large secrets, such as certificates, are not decoded.
        var password = PasswordFile.Read(data);
        IEnumerable<Secret> copies = comparesContent
            ? state.Secrets.Values.Where(secret => secret.Spec.Data is { } other && other.Length / 4 <= data.Length + 16
                && PasswordFile.Read(other) == password)
            : [own];
        return copies.SelectMany(secret => ListUsers(state, secret)).FirstOrDefault();
    }

    /// <summary>The record of a volume outlives its services, and its node still gets the secrets.</summary>
    private static IEnumerable<string> ListUsers(ClusterState state, Secret secret) =>
        BackupSecretUsers.ListVolumes(state, secret.Spec.Name)
        .Concat(state.Volumes.Values.Where(v => v.Policy.Backup?.UsesSecret(secret.Spec.Name) == true).Select(v => $"volume {v.Name}"))
        .Concat(state.ServiceIndex.References.Using(secret.Id).Select(id => state.Services[id].Spec)
            .Where(spec => spec.TaskTemplate.ContainerSpec?.Secrets.Any(used => used.SecretId == secret.Id) == true)
            .Select(spec => $"service {spec.Name}"));
}
