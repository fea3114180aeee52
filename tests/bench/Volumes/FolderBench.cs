using System.Diagnostics;
using Orchestrator.Tests.Bench.Cluster;

namespace Orchestrator.Tests.Bench.Volumes;

/// <summary>
/// The deploy of a mounted folder beside rsync, over the same ssh to one host. orch's time ends when the files are durable and the stack is
/// accepted.
/// </summary>
internal static class FolderBench
{
    private const string Host = "host1", Laptop = "switch";

    private const string Compose = """services: {web: {image: busybox, init: true, command: [sleep, 1d], volumes: ["./site:/site:ro"]}}""";

    internal static async Task MeasureAsync(int count)
    {
        var files = new FileSet($"{count} files of 50 kB", count, 50_000);
        await using var lab = await BenchLab.UpAsync(1, managers: 1);
        var project = Path.Combine(lab.Data(Host), "project");
        files.Create($"{project}/site");
        await File.WriteAllTextAsync($"{project}/compose.yml", Compose);
        await lab.RunAsync("exec", Host, "--", "sync", "-f", project);
        var rsync = await RsyncPeer.StartAsync(lab, Laptop, Host);
        await CompareAsync($"first deploy of {files.Title}");
        await File.AppendAllTextAsync($"{project}/site/0/0", "an edit");
        await CompareAsync("next deploy, after one edit");

        async Task CompareAsync(string what)
        {
            var theirs = await rsync.CopyAsync($"{project}/site");
            var began = Stopwatch.GetTimestamp();
            var printed = await DeployAsync(lab, rsync, project);
            var ours = Stopwatch.GetElapsedTime(began).TotalSeconds;
            Console.WriteLine($"{what}: orch {ours:F1} s, rsync {theirs.Copied:F1} s ({theirs.Synced:F1} s with a sync)\n{printed}");
            await lab.RunAsync("exec", Host, "--", "sh", "-c", "until orch exec app_web test -e /site/0/0; do sleep 1; done 2>/dev/null; sync");
        }
    }

    /// <summary>The folder is mounted where the host does not see it, because a path that a node has would not be sent.</summary>
    private static Task<string> DeployAsync(BenchLab lab, RsyncPeer rsync, string project) =>
        lab.RunAsync("exec", Laptop, "--", "unshare", "--mount", "sh", "-ec", $"""
            mkdir -p /run/laptop/bin /run/laptop/project; mount --bind {project} /run/laptop/project; cd /run/laptop/project
            printf '#!/bin/sh\nexec /usr/bin/%s "$@"\n' "{rsync.Ssh}" >../bin/ssh; chmod +x ../bin/ssh
            PATH=/run/laptop/bin:$PATH /usr/bin/time -f 'peak memory of the client: %M KiB' \
                orch -H ssh://{rsync.Login} stack deploy --detach --resolve-image never -c compose.yml app 2>&1
            """);
}
