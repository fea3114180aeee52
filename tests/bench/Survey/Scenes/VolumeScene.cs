using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Tests.Bench.Services;
using Orchestrator.Tests.Bench.Volumes;
using static Orchestrator.Tests.Bench.Survey.Scenes.BackupFiles;

namespace Orchestrator.Tests.Bench.Survey.Scenes;

/// <summary>One volume with files like a shop's uploads: its backups beside restic, and its copies beside rsync and Docker.</summary>
internal static class VolumeScene
{
    private const string Volume = "vault_data1", Page = $"open /volumes/{Volume}", BackUp = $"orch volume backup {Volume}";
    private const string Activate = "for node in host1 host2; do orch node update --availability active $node; done";

    internal static Scene Create(SurveySite site, int scale)
    {
        var files = new FileSet($"a volume of {200 * scale} files and {6 * scale} MB", 200 * scale, 30_000);
        var filled = new SceneState(
            Once("filled", $"{Deploy}; orch volume cp files/. {Volume}:/"),
            Once("peer-filled", "docker create --name vault -v /data busybox:latest true; docker cp files/. vault:/data"));
        return new(files.Title, [.. ListBackups(filled), .. ListCopies(filled)])
        {
            Cleared = new($"{Activate}; {Remove}", "docker rm -fv vault") { IsReached = RunningTasks.None },
            Arrange = async folder =>
            {
                files.Create($"{folder}/files");
                await WriteAsync(folder, services: 1);
                var rsync = await RsyncPeer.StartAsync(site.Lab, "host1", "host2");
                var enter = string.Join(' ', site.Lab.Inside("host1", []));
                await File.WriteAllTextAsync(
                    $"{folder}/rsync.sh",
                    $"{enter} rsync -aHAXS -e '{rsync.Ssh}' {folder}/files/ {rsync.Login}:{folder}/copy && sync -f .");
            },
        };
    }

    private static SurveyRow[] ListBackups(SceneState filled)
    {
        const string change = "for file in */*00; do head -c 30000 /dev/urandom >$file; done";
        const string peerFirst = $"{Restic} init; {Restic} backup files";
        var saved = new SceneState(
            filled.Orch + $"[ -e repository ] || {BackUp}", filled.Peer + $"[ -e peer-repository ] || {{ {peerFirst}; }}");
        var changed = new SceneState(
            $"{saved.Orch}\norch exec -w /data vault_app1 sh -c '{change}'", $"{saved.Peer}\ncd files; {change}");
        var restored = new SceneState("") { IsReached = RunningTasks.Are(1) };
        return
        [
            new("volume backup, first", filled, BackUp) { To = saved, IsLocal = true, Peer = PeerCommand.Restic(peerFirst) },
            new("volume backup, 1 % changed", changed, BackUp)
            {
                To = saved, Peer = PeerCommand.Restic($"{Restic} backup files"),
                Counter = async api => (await ReadAsync(api)).Status.Backup?.Request ?? 0,
                Page = [Page, "see Back up now", "start", "click Back up now", "done has started"],
            },
            new("volume snapshots", saved, $"orch volume snapshots {Volume}")
            {
                Peer = PeerCommand.Restic($"{Restic} snapshots"), Page = [Page, "see Restore"],
            },
            new("volume cat", saved, $"orch volume cat {Volume} latest 0/7 >file")
            {
                IsLocal = true, Peer = PeerCommand.Restic($"{Restic} dump latest files/0/7 >file"),
            },
            new("volume verify", saved, $"orch volume verify {Volume}")
            {
                To = saved, IsLocal = true,
                Peer = PeerCommand.Restic($"{Restic} restore latest --verify --target verified; {Restic} check --read-data"),
            },
            new("volume restore", saved, $"orch volume restore {Volume}")
            {
                To = restored, Counter = ReadActiveEpochAsync,
                Peer = PeerCommand.Restic($"{Restic} restore latest --verify --target restored; sync -f ."),
                Page = [Page, "restore", $"type {Volume}", "start", "confirm Restore", "done is being restored"],
            },
        ];
    }

    private static SurveyRow[] ListCopies(SceneState filled)
    {
        var located = new SceneState($"{filled.Orch}orch volume ls --owned --format '{{{{.Node}}}}' >node");
        return
        [
            new("volume cp, out", filled, $"orch volume cp {Volume}:/ $(mktemp -d -p .)")
            {
                Peer = PeerCommand.Docker("docker cp vault:/data $(mktemp -d -p .)"),
            },
            new("volume cp, in", filled, $"orch volume cp files/. {Volume}:/")
            {
                Peer = PeerCommand.Docker("docker cp files/. vault:/data"),
            },
            new("node drain, with the volume", located, "orch node update --availability drain $(cat node)")
            {
                To = new("") { IsReached = RunningTasks.Are(1) }, IsLocal = true, Counter = ReadActiveEpochAsync,
                Peer = new("rsync", "sh rsync.sh"),
            },
        ];
    }

    private static async Task<OwnedVolume> ReadAsync(EngineDriver api) =>
        (await api.GetAsync<VolumeOverview>($"orch/volumes/{Volume}", CancellationToken.None)).Volume;

    private static async Task<ulong> ReadActiveEpochAsync(EngineDriver api) =>
        await ReadAsync(api) is { IsActive: true } active ? active.Epoch : 0;
}
