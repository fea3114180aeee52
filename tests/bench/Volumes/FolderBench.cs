using System.Diagnostics;
using System.Globalization;
using Orchestrator.Tests.Bench.Cluster;

namespace Orchestrator.Tests.Bench.Volumes;

/// <summary>
/// The deploy of a mounted folder by the laptop's client beside rsync, over the same ssh to one host, and the disk space that a folder
/// takes in a cluster. Files count as sent when they are durable and the stack is accepted.
/// </summary>
internal static class FolderBench
{
    private const string Host = "host1", Laptop = "switch";

    private const int Edits = 9, FirstRounds = 3;

    private const string HasFirstFile = "test -e /site/0/0";

    private const string ReadOnly = """services: {web: {image: busybox, init: true, command: [sleep, 1d], volumes: ["./site:/site:ro"]}}""";

    private const string Written = """
        services:
          web:
            image: busybox
            init: true
            command: [sh, -c, "date >/site/written; exec sleep 1d"]
            volumes: [{type: bind, source: ./site, target: /site, x-orch: {copies: 1}}]
        """;

    /// <summary>For the copies of the image, which nothing waits for.</summary>
    private static readonly TimeSpan SettleTime = TimeSpan.FromSeconds(20);

    internal static async Task MeasureAsync(int count)
    {
        var files = Describe(count);
        await using var lab = await BenchLab.UpAsync(1, managers: 1);
        var project = await CreateAsync(lab, files, ReadOnly);
        var rsync = await RsyncPeer.StartAsync(lab, Laptop, Host);
        await CompareAsync(lab, rsync, project, $"first deploy of {files.Title}", HasFirstFile);
        List<(double Sent, double Copied, double Synced)> edits = [];
        foreach (var edit in Enumerable.Range(1, Edits))
        {
            await File.AppendAllTextAsync($"{project}/site/0/0", $"edit-{edit}");

            // The pause follows the edit, because the client does not store the hash of a file that has only just changed.
            await Task.Delay(SettleTime / 2, TimeProvider.System);
            await lab.RunAsync("exec", Host, "--", "sync", "-f", project);
            edits.Add(await CompareAsync(lab, rsync, project, $"edit {edit} of one file", $"grep -q edit-{edit} /site/0/0"));
        }

        var ours = BenchReport.Median(edits.ConvertAll(one => one.Sent));
        var theirs = BenchReport.Median(edits.ConvertAll(one => one.Copied));
        Console.WriteLine($"median of {Edits} edits: orch {ours:F2} s, rsync {theirs:F2} s (ratio {ours / theirs:F2})");
    }

    /// <summary>Only the first deploy, in a new lab for each round, because single rounds differ by a fifth.</summary>
    internal static async Task MeasureFirstAsync(int count)
    {
        var files = Describe(count);
        List<double> ratios = [];
        for (var round = 1; round <= FirstRounds; round++)
        {
            await using var lab = await BenchLab.UpAsync(1, managers: 1);
            var project = await CreateAsync(lab, files, ReadOnly);
            var rsync = await RsyncPeer.StartAsync(lab, Laptop, Host);
            var (sent, _, synced) = await CompareAsync(lab, rsync, project, $"first deploy of {files.Title}", HasFirstFile);
            ratios.Add(sent / synced);
        }

        Console.WriteLine($"median of {FirstRounds} first deploys: {BenchReport.Median(ratios):F2} times rsync with a sync");
    }

    internal static async Task MeasureDiskAsync(int mebibytes)
    {
        string[] hosts = [Host, "host2", "host3"];
        await using var lab = await BenchLab.UpAsync(hosts.Length, managers: 1);
        var project = await CreateAsync(lab, new($"{mebibytes} MiB", mebibytes, 1 << 20), Written);
        var rsync = await RsyncPeer.StartAsync(lab, Laptop, Host);
        var before = await Task.WhenAll(hosts.Select(MeasureHostAsync));
        await DeployAsync(lab, rsync, project);
        await AwaitAsync(lab, "orch exec app_web test -e /site/written && orch volume ls | grep -q 1/1");
        await Task.Delay(SettleTime, TimeProvider.System);
        var grown = (await Task.WhenAll(hosts.Select(MeasureHostAsync))).Zip(before, (now, then) => now - then).ToList();
        Console.WriteLine($"a written folder of {mebibytes} MiB with one standby copy: {grown.Sum()} MiB ({string.Join(" + ", grown)}), "
            + $"{grown.Sum() / (2.0 * mebibytes):F2} times its two copies");

        async Task<int> MeasureHostAsync(string host) =>
            int.Parse((await lab.RunAsync("exec", host, "--", "du", "-smx", lab.Data(host))).Split('\t')[0], CultureInfo.InvariantCulture);
    }

    private static FileSet Describe(int count) => new($"{count} files of 50 kB", count, 50_000);

    private static async Task<(double Sent, double Copied, double Synced)> CompareAsync(
        BenchLab lab, RsyncPeer rsync, string project, string what, string test)
    {
        var (copied, synced) = await rsync.CopyAsync($"{project}/site");
        var began = Stopwatch.GetTimestamp();
        var printed = await DeployAsync(lab, rsync, project);
        var sent = Stopwatch.GetElapsedTime(began).TotalSeconds;
        await AwaitAsync(lab, $"orch exec app_web {test}");
        Console.WriteLine(
            $"{what}: orch has sent it after {sent:F2} s, and a task has it after {Stopwatch.GetElapsedTime(began).TotalSeconds:F1} s; "
            + $"rsync {copied:F2} s (ratio {sent / copied:F2}), with a sync {synced:F2} s (ratio {sent / synced:F2})\n{printed}");
        return (sent, copied, synced);
    }

    private static async Task<string> CreateAsync(BenchLab lab, FileSet files, string compose)
    {
        var project = Path.Combine(lab.Data(Host), "project");
        files.Create($"{project}/site");
        await File.WriteAllTextAsync($"{project}/compose.yml", compose);
        await lab.RunAsync("exec", Host, "--", "sync", "-f", project);
        return project;
    }

    private static Task<string> AwaitAsync(BenchLab lab, string condition) => lab.RunAsync(
        "exec", Host, "--", "timeout", $"{BenchLab.Timeout.TotalSeconds}", "sh", "-c", $"until {condition}; do sleep .2; done 2>/dev/null");

    /// <summary>The folder is mounted where the host does not see it, because a path that a node has would not be sent.</summary>
    private static Task<string> DeployAsync(BenchLab lab, RsyncPeer rsync, string project) =>
        lab.RunAsync("exec", Laptop, "--", "unshare", "--mount", "sh", "-ec", $"""
            mkdir -p /run/laptop/bin /run/laptop/project; mount --bind {project} /run/laptop/project; cd /run/laptop/project
            printf '#!/bin/sh\nexec /usr/bin/%s "$@"\n' "{rsync.Ssh}" >../bin/ssh; chmod +x ../bin/ssh
            PATH=/run/laptop/bin:$PATH XDG_CACHE_HOME={project}/cache /usr/bin/time -f 'the client: %U s user, %S s system, %M KiB' \
                {OrchBinary.Client} -H ssh://{rsync.Login} stack deploy --detach --resolve-image never -c compose.yml app 2>&1
            """);
}
