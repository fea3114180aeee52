using System.Collections.Immutable;
using System.Globalization;
using System.Text.Json.Nodes;
using Orchestrator.Tests.Acceptance.Chaos.Checking;

namespace Orchestrator.Tests.Acceptance.Chaos.Shop;

/// <summary>The files outside of the hosts' disks: the stack, the backups, and the records of tasks and of the alerts' receiver.</summary>
/// <param name="failoverAfter">That setting of the stack's volumes; null: the default.</param>
internal sealed class ShopFolder(string? failoverAfter = null) : IDisposable
{
    private readonly ScratchFolder folder = new();
    private readonly double bootedAt = Period.Now - ParseTime(File.ReadAllText("/proc/uptime").Split(' ')[0]);

    internal string At(string name) => folder.At(name);

    internal async Task FillAsync()
    {
        (await Shell.RunAsync("cp", ["-rT", Checkout.At("tests/acceptance/Chaos/Shop"), folder.Path])).Succeeded();
        if (failoverAfter is not null)
        {
            const string Copies = "copies: ${COPIES}";
            var stack = await File.ReadAllTextAsync(At("stack.yml"));
            var edited = stack.Replace(Copies, $"{Copies}\n      failover: {{ after: {failoverAfter} }}", StringComparison.Ordinal);
            await File.WriteAllTextAsync(At("stack.yml"), edited);
        }

        File.Copy("/bin/busybox", At("image/busybox"));
        Directory.CreateDirectory(At("witness"));
    }

    internal ImmutableList<double> ReadJobRuns() => [.. ReadLines(At("witness/jobs")).Select(ParseTime)];

    /// <summary>Reads the files that <c>image/store</c> writes.</summary>
    internal IEnumerable<StoreRun> ReadStoreRuns()
    {
        foreach (var path in Directory.GetFiles(At("witness"), "store-*"))
        {
            var lines = ReadLines(path);
            var times = lines.Skip(1).Where(line => line != "stopped").Select(line => bootedAt + ParseTime(line)).ToList();
            if (times.Count == 0)
                continue;
            var rows = lines[0].Split(' ').Select(int.Parse).ToList();
            yield return new(Path.GetFileName(path), new(times[0], times[^1]), rows[0], rows[1], lines[^1] == "stopped");
        }
    }

    /// <summary>The subjects of the alerts that the receiver knows as firing.</summary>
    internal IEnumerable<string> ReadFiringAlerts() => ReadLines(At("witness/notifications"))
        .SelectMany(line => JsonNode.Parse(line)!["alerts"]!.AsArray()).Reverse().DistinctBy(alert => (string?)alert!["key"])
        .Where(alert => (string?)alert!["status"] == "firing").Select(alert => $"{alert!["kind"]} {alert["name"]}");

    /// <summary>Reads the newest snapshot with restic alone.</summary>
    internal async Task<ImmutableArray<int>> ReadBackupAsync() =>
    [
        .. (await CommandRunner.Machine.WithVariable("RESTIC_PASSWORD", ShopCluster.BackupPassword)
            .LinesAsync($"restic --repo {At("backups")} --no-lock --no-cache dump latest /rows")).Select(int.Parse),
    ];

    public void Dispose() => folder.Dispose();

    /// <summary>The complete lines of a file to which a program appends.</summary>
    private static string[] ReadLines(string path) => File.Exists(path) ? File.ReadAllText(path).Split('\n')[..^1] : [];

    private static double ParseTime(string seconds) => double.Parse(seconds, CultureInfo.InvariantCulture);
}
