using System.Globalization;
using Orchestrator.Tests.Bench.Cluster;
using static Orchestrator.Tests.Bench.SharedFolders.SharedFolderLab;

namespace Orchestrator.Tests.Bench.SharedFolders;

/// <summary>The longest call on a shared folder during a move, with many files beside one.</summary>
internal static class FolderMoveBench
{
    internal static async Task<int> RunAsync(string[] arguments)
    {
        var rounds = arguments.Length > 0 ? int.Parse(arguments[0], CultureInfo.InvariantCulture) : 3;
        var files = arguments.Length > 1 ? int.Parse(arguments[1], CultureInfo.InvariantCulture) : 100_000;
        await using var lab = await BenchLab.UpAsync(2, managers: 2);
        var app = new SharedFolderLab(lab);
        (string Name, int Files, List<double> Pauses)[] folders = [("many", files, []), ("one", 1, [])];
        foreach (var (name, count, _) in folders)
        {
            await lab.RunAsync("exec", Primary, "--", "orch", "volume", "create", $"app_{name}");
            Fill(Path.Combine(lab.Data(Primary), "volumes", $"app_{name}", "_data"), count);
        }

        const string keys = $"{Idle}, volumes: [many:/many, one:/one]";
        await app.DeployAsync(
            [Service("first", Primary, keys)], [.. folders.Select(folder => $"{folder.Name}: {{x-orch: {{data: shared}}}}")]);
        await app.DeployAsync([Service("second", Client, keys)]);
        for (var round = 0; round < rounds; round++)
        {
            var target = round % 2 == 0 ? Client : Primary;
            foreach (var (name, _, pauses) in folders)
                pauses.Add(await app.TimeAsync("pause", MountPoint(name), "orch", "volume", "move", $"app_{name}", target));
        }

        BenchReport.Print("the longest call during a move", $"{files} files", folders[0].Pauses, "1 file", folders[1].Pauses, "ms");
        return 0;
    }

    private static void Fill(string data, int count)
    {
        for (var number = 0; number < count; number++)
        {
            var folder = Directory.CreateDirectory(Path.Combine(data, $"{number / 1000}")).FullName;
            File.WriteAllText(Path.Combine(folder, $"{number}.jpg"), $"{number}");
        }
    }
}
