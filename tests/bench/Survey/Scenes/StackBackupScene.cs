using Orchestrator.Tests.Bench.Volumes;
using static Orchestrator.Tests.Bench.Survey.Scenes.BackupFiles;

namespace Orchestrator.Tests.Bench.Survey.Scenes;

/// <summary>The backup of a stack with small volumes, beside one run of restic for all their files.</summary>
internal static class StackBackupScene
{
    internal static Scene Create(int scale)
    {
        var numbers = Enumerable.Range(1, scale).ToList();
        var fill = string.Join("; ", numbers.Select(n => $"orch volume cp files/{n}/. vault_data{n}:/"));

        // The backup of one volume creates the repository.
        var filled = new SceneState(
            Once("filled", $"{Deploy}; {fill}; orch volume backup vault_data1"), Once("peer-filled", $"{Restic} init"));
        var saved = new SceneState($"{filled.Orch}orch volume backup vault", $"{filled.Peer}{Restic} backup files");
        SurveyRow[] rows =
        [
            new("stack backup", filled, "orch volume backup vault")
            {
                To = saved, IsLocal = true, Peer = PeerCommand.Restic($"{Restic} backup files"),
            },
            new("stack restore", saved, "orch volume restore vault")
            {
                To = new("") { IsReached = RunningTasks.Are(scale) }, IsLocal = true,
                Peer = PeerCommand.Restic($"{Restic} restore latest --verify --target restored; sync -f ."),
            },
        ];
        return new(scale == 1 ? "one volume of 50 files" : $"{scale} such volumes", rows)
        {
            Cleared = new(Remove) { IsReached = RunningTasks.None },
            Arrange = folder =>
            {
                numbers.ForEach(n => FileSet.Small(50).Create($"{folder}/files/{n}"));
                return WriteAsync(folder, services: scale);
            },
        };
    }
}
