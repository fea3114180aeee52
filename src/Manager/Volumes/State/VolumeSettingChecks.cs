using Orchestrator.Manager.SharedFolders.State;
using Orchestrator.Manager.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.SharedFolders;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Manager.Volumes.State;

/// <summary>Checks the settings that services give their volumes, against each other and against the cluster.</summary>
/// <param name="state">The state before the change.</param>
/// <param name="change">The services and secrets that the change stores.</param>
/// <param name="stack">The name of the stack that is deployed, if any.</param>
internal sealed class VolumeSettingChecks(ClusterState state, StackSpec change, string? stack = null)
{
    private const string Where = "TaskTemplate.ContainerSpec.Mounts";

    /// <summary>The mounts after the change, by volume. Only a service with new settings causes this pass.</summary>
    private ILookup<string, (ServiceSpec Service, Mount Mount)> Mounts => field ??= state.ServiceIndex.ByName.Values.Select(s => s.Spec)
        .Where(spec => !change.Removes(spec.Name) || spec.Labels.GetValueOrDefault(StackSpec.NamespaceLabel) != stack)
        .ExceptBy(change.Services.Select(spec => spec.Name), spec => spec.Name, StringComparer.Ordinal).Concat(change.Services)
        .SelectMany(spec => VolumeMounts.All(spec.TaskTemplate).Select(mount => (Service: spec, Mount: mount)))
        .ToLookup(use => VolumeMounts.Key(use.Service.Name, use.Mount), StringComparer.Ordinal);

    /// <summary>The problems that the spec adds. Earlier releases accepted any label, and such a service can still be updated.</summary>
    internal IEnumerable<Problem> Check(ServiceSpec spec, ServiceSpec? stored)
    {
        var changed = WithSettings(spec).Where(mount => stored is null || !WithSettings(stored).Any(old => IsSame(old, mount))).ToList();
        return CheckAlone(spec).Except(stored is null ? [] : CheckAlone(stored))
            .Concat(changed.SelectMany(mount => CheckSecrets(mount).Concat(CheckOthers(spec.Name, mount))))
            .Concat(new SharedFolderChecks(state, change, name => Mounts[name]).Check(spec, stored)
                .Select(text => new Problem(Where, text)));
    }

    private IEnumerable<Problem> CheckAlone(ServiceSpec spec)
    {
        foreach (var mount in VolumeMounts.All(spec.TaskTemplate))
        {
            foreach (var problem in VolumeLabelValidation.Check(VolumeMounts.Labels(mount)))
                yield return new(Where, $"label '{problem.Where}' of the volume at '{mount.Target}': {problem.Message}");
            if (VolumeMounts.RefuseSettings(mount, spec, () => HasOwner(spec, mount)) is { } blocker)
                yield return new(Where, $"the volume at '{mount.Target}' cannot follow its task, or have copies or backups: {blocker}");
        }
    }

    /// <summary>The stock client creates a stack's services one by one and in any order, so a new reader's owner may follow.</summary>
    private bool HasOwner(ServiceSpec reader, Mount mount) =>
        (stack is null && reader.Labels.ContainsKey(StackSpec.NamespaceLabel) && state.ServiceIndex.Named(reader.Name) is null)
        || Mounts[VolumeMounts.Key(reader.Name, mount)].Any(use => VolumeMounts.CanOwn(use.Mount, use.Service));

    /// <summary>The name is not repeated: it may be the password itself.</summary>
    private IEnumerable<Problem> CheckSecrets(Mount mount) => VolumeMounts.Settings(mount)
        .Where(label => VolumeLabels.NamesSecret(label.Key)
            && state.SecretNamed(label.Value) is null && change.Secrets.All(secret => secret.Name != label.Value))
        .Select(label => new Problem(Where, $"label '{label.Key}' of the volume at '{mount.Target}': there is no secret of that name"));

    /// <summary>A mount without settings agrees with any others.</summary>
    private IEnumerable<Problem> CheckOthers(string service, Mount mount) => Mounts[VolumeMounts.Key(service, mount)]
        .Where(other => HasOwnSettings(mount) && HasOwnSettings(other.Mount) && !Agree(other.Mount, mount)).Take(1)
        .Select(other => new Problem(Where,
            $"volume {mount.Source} has other settings in service {other.Service.Name} (at '{other.Mount.Target}'): "
            + "give both the same, or leave them out in one"));

    private static IEnumerable<Mount> WithSettings(ServiceSpec spec) =>
        VolumeMounts.All(spec.TaskTemplate).Where(mount => VolumeMounts.Settings(mount).Any());

    private static bool HasOwnSettings(Mount mount) => VolumeMounts.Labels(mount).Any(VolumeLabels.IsOwnSetting);

    /// <summary><see cref="SharedFolderChecks"/> judges the mode of a volume that only one of the two mounts as a shared folder.</summary>
    private static bool Agree(Mount a, Mount b) => a.IsSharedFolder == b.IsSharedFolder
        ? IsSame(a, b)
        : WithoutMode(a).SequenceEqual(WithoutMode(b)) || !WithoutMode(a).Any() || !WithoutMode(b).Any();

    private static IEnumerable<KeyValuePair<string, string>> WithoutMode(Mount mount) =>
        VolumeMounts.Settings(mount).Where(label => label.Key != VolumeLabels.Data);

    private static bool IsSame(Mount a, Mount b) =>
        a.Source == b.Source && VolumeMounts.Settings(a).SequenceEqual(VolumeMounts.Settings(b));
}
