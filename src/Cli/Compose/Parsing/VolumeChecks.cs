using Orchestrator.Cli.Compose.Conversion;
using Orchestrator.Cli.Compose.Syntax;
using Orchestrator.Shared.Compose;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Shared.SharedFolders;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Cli.Compose.Parsing;

/// <summary>Checks the volumes' <c>x-orch</c> and <c>x-cluster-spec</c> against the rest of the file.</summary>
internal static class VolumeChecks
{
    internal static void Check(ComposeFile file, ProblemList problems)
    {
        var ofCluster = file.ClusterVolumes();
        CheckClusterVolumes(file, ofCluster, problems);
        var volumes = file.Volumes.Where(v => v.Settings.Count > 0).Except(ofCluster)
            .ToDictionary(v => v.Key, StringComparer.Ordinal);
        var secrets = file.Secrets.Select(s => s.Key).ToHashSet(StringComparer.Ordinal);
        foreach (var settings in file.Paths.Values.Select(path => path.Settings).Append(file.VolumeDefaults))
            CheckSettings(new() { Key = "", At = default, Settings = settings }, secrets, problems);
        if (file.VolumeDefaults.GetValueOrDefault(VolumeLabels.Data) is { Text: SharedFolderMounts.Mode } shared)
            problems.Add(shared.At, $"{shared.Subject} would share the volumes of databases too: give 'shared' to single mounts or volumes");
        if (volumes.Count == 0)
            return;
        foreach (var volume in volumes.Values)
        {
            CheckSettings(volume, secrets, problems);
            CheckBackup(file, volume, problems);
        }

        var unused = volumes.Keys.ToHashSet(StringComparer.Ordinal);
        foreach (var service in file.Services)
        {
            foreach (var mount in service.Container.Mounts.Where(m => m.Type == "volume" && volumes.ContainsKey(m.Source ?? "")))
            {
                var volume = volumes[mount.Source!];
                unused.Remove(volume.Key);
                var converted = VolumeConversion.Convert(mount, volume, "stack", secret => secret);
                var placed = service.ToPlacementSpec(file.Volumes);
                // The owner of an external volume may be in another stack, which only the manager knows.
                if (VolumeMounts.RefuseSettings(converted, placed, () => volume.External || HasOwner(file, volume)) is { } blocker)
                {
                    problems.Add(volume.At,
                        $"volumes.{volume.Key} cannot follow the task of services.{service.Name}, or have copies or backups: {blocker}");
                }
            }
        }

        foreach (var volume in volumes.Values.Where(v => unused.Contains(v.Key)))
            problems.Warn($"{volume.At}: no service mounts the volume {volume.Key}, so its {ComposeNames.Extension} has no effect");
    }

    private static bool HasOwner(ComposeFile file, ComposeVolume volume) => file.Services.Any(service => service.Container.Mounts.Any(
        mount => mount.Type == "volume" && mount.Source == volume.Key
            && VolumeMounts.CanOwn(
                VolumeConversion.Convert(mount, volume, "stack", secret => secret), service.ToPlacementSpec(file.Volumes))));

    private static void CheckClusterVolumes(ComposeFile file, IReadOnlyList<ComposeVolume> mounted, ProblemList problems)
    {
        foreach (var volume in mounted)
        {
            foreach (var (_, subject, _, at) in volume.Settings.Values.Where(setting => !problems.Has(setting.At)))
                problems.Add(at, $"{subject} is for local volumes, and this is a cluster volume: its CSI plugin keeps its data");
        }

        foreach (var volume in file.Volumes.Where(v => v.ClusterSpec is not null).Except(mounted))
            problems.Warn($"{volume.At}: no mount of type cluster uses {volume.Key}, so its {ClusterSpecParser.Key} has no effect");
    }

    private static void CheckBackup(ComposeFile file, ComposeVolume volume, ProblemList problems)
    {
        var users = file.Services.Where(s => s.Container.Mounts.Any(mount => mount.Type == "volume" && mount.Source == volume.Key))
            .Select(service => service.Name).ToHashSet(StringComparer.Ordinal);
        foreach (var (label, setting) in volume.Settings.Where(s => !problems.Has(s.Value.At)))
        {
            // A service of another stack may mount an external volume.
            if (VolumeLabels.NamesService(label) && !users.Contains(setting.Text)
                && (!volume.External || file.Services.Any(service => service.Name == setting.Text)))
            {
                problems.Add(setting.At, $"{setting.Subject} must be a service that mounts the volume, not '{setting.Text}'"
                    + problems.Suggest(setting.Text, users));
            }
        }

        if (VolumeLabels.Parse(volume.Settings.ToDictionary(s => s.Key, s => s.Value.Text)).Backup is { Schedule: null } backup
            && backup.Keep.Keys.Any(period => period != VolumeBackupPolicy.Requested))
        {
            problems.Warn($"{volume.At}: the periods in the 'keep' of volume {volume.Key} apply only to scheduled backups, but it has no "
                + $"schedule. '{VolumeBackupPolicy.Requested}' limits the number of on-demand backups");
        }
    }

    private static void CheckSettings(ComposeVolume volume, HashSet<string> secrets, ProblemList problems)
    {
        foreach (var (label, setting) in volume.Settings.Where(s => !problems.Has(s.Value.At)))
        {
            if (volume.Labels.ContainsKey(label))
                problems.Add(setting.At, $"{setting.Subject} is also set by the label {label}: remove the label");

            // The value is not repeated: it may be the password itself.
            if (VolumeLabels.NamesSecret(label) && !secrets.Contains(setting.Text))
                problems.Add(setting.At,
                    $"{setting.Subject} must be an entry in the top-level 'secrets'{problems.Suggest(setting.Text, secrets)}");
        }
    }
}
