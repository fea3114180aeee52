using Orchestrator.Manager.State;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Users;
using Orchestrator.Shared.ProjectFiles;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Manager.Users.State;

/// <summary>
/// Decides which mounts a deployer's service may have: memory, its stack's files, and plain volumes with names of its stacks.
/// </summary>
internal static class MountPolicy
{
    /// <summary>The refusals, with null for each check that passed.</summary>
    internal static IEnumerable<string?> Refuse(DeployerScope scope, ClusterState after, ServiceSpec service, Mount mount) =>
        mount.Type switch
        {
            "tmpfs" => [],
            PathMounts.FilesType when !scope.IsInApply => [], // a node mounts only those of the task's stack
            "volume" => [RefuseName(scope, service, mount), .. RefuseOptions(scope, after, mount.VolumeOptions ?? new())],
            "cluster" => [UserGrants.Refuse(scope.User, $"the cluster volume {mount.Source}", $"{UserGrants.Volume}:{mount.Source}")],
            "bind" or "" => RefuseBind(scope.User, mount),
            _ => [$"only an admin can use a mount of type {mount.Type}"],
        };

    /// <summary>A grant is for one path and not for those below it, where the container could have put a link to any other.</summary>
    private static IEnumerable<string?> RefuseBind(UserSpec user, Mount mount)
    {
        var kind = mount.ReadOnly && mount.BindOptions?.ReadOnlyNonRecursive != true ? UserGrants.ReadOnlyBind : UserGrants.Bind;
        if (!UserGrants.Allow(user, $"{UserGrants.Bind}:{mount.Source}"))
            yield return UserGrants.Refuse(user, $"the host's path {mount.Source}", $"{kind}:{mount.Source}");
        if (mount.BindOptions?.Propagation is not (null or "" or "private" or "rprivate" or "slave" or "rslave") and var propagation)
            yield return UserGrants.Refuse(user, $"the propagation {propagation}", UserGrants.Privileged);
    }

    internal static string? RefuseName(DeployerScope scope, ServiceSpec service, Mount mount)
    {
        if (mount.Source is not { Length: > 0 } source)
            return null;
        var name = NameTemplates.Expand(source, service.Name);
        if (name.Contains("{{", StringComparison.Ordinal))
            return $"the name of volume {source} could be any: use only placeholders such as {{{{.Service.Name}}}} and {{{{.Task.Slot}}}}";
        if (scope.HasVolume(name))
            return null;
        var settings = scope.IsInApply ? [] : VolumeMounts.Labels(mount).Keys.Where(VolumeLabels.IsPolicy).ToList();
        var subject = $"volume {source} is not one of the user's stacks";
        return settings.Count == 0
            ? UserGrants.Refuse(scope.User, $"{subject}, and", $"{UserGrants.Volume}:{source}")
            : $"{subject}. A grant allows mounting it, but not setting {string.Join(", ", settings)}";
    }

    private static IEnumerable<string?> RefuseOptions(DeployerScope scope, ClusterState after, VolumeOptions options)
    {
        // The local driver's options can bind any path of the host.
        if (options.DriverConfig is not (null or { Name: "" or "local", Options.Count: 0 }))
            yield return UserGrants.Refuse(scope.User, "a volume with a driver or its options", UserGrants.VolumeDrivers);

        // Backups run on the host, to a repository and with variables that the spec chooses.
        if (options.Labels.Keys.Any(name => name.StartsWith(VolumeLabels.BackupPrefix, StringComparison.Ordinal)))
            yield return UserGrants.Refuse(scope.User, "a volume with backups", UserGrants.Backups);
        foreach (var (name, value) in options.Labels)
        {
            if (VolumeLabels.NamesSecret(name))
                yield return ServicePolicy.RefuseUse(scope, after.SecretNamed(value));
            else if (name == PathMounts.SourceLabel && !scope.IsInApply)
                yield return RefuseBind(scope.User, new() { Source = value, ReadOnly = true }).FirstOrDefault();
            else if (name == StackSpec.NamespaceLabel ? !scope.User.HasStack(value) : IsReserved(scope, name))
                yield return $"only an admin can give a volume the label {name}={value}";
        }
    }

    private static bool IsReserved(DeployerScope scope, string label) => label.StartsWith("com.docker.volume.", StringComparison.Ordinal)
        || (VolumeLabels.IsFailover(label) && scope.IsInApply)
        || (label.StartsWith(VolumeLabels.Prefix, StringComparison.Ordinal) && !VolumeLabels.IsPolicy(label) && !IsOfPath(scope, label));

    private static bool IsOfPath(DeployerScope scope, string label) => !scope.IsInApply && PathMounts.IsDeployerLabel(label);
}
