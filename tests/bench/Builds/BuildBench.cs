using System.Diagnostics;
using System.Globalization;
using System.Security.Cryptography;
using Orchestrator.Tests.Bench.Services;

namespace Orchestrator.Tests.Bench.Builds;

/// <summary>
/// Builds beside Docker's, with BuildKit off and on. Debian's <c>docker build</c> asks both daemons for the same, in turn, in one run, and
/// <c>orch build</c> asks orch's.
/// </summary>
internal static class BuildBench
{
    private const int Steps = 10;

    /// <summary>Run without a shell in the image, which has only busybox.</summary>
    private static string Run(string command) => $"RUN [\"/bin/busybox\", \"sh\", \"-c\", \"{command}\"]\n";

    internal static async Task<int> RunAsync(string[] arguments)
    {
        var rounds = arguments.Length > 0 ? int.Parse(arguments[0], CultureInfo.InvariantCulture) : 5;
        var files = arguments.Length > 1 ? int.Parse(arguments[1], CultureInfo.InvariantCulture) : 50_000;
        string[] kits = arguments.Length > 2 ? [arguments[2]] : ["0", "1"];
        var folder = Directory.CreateTempSubdirectory("orch-bench-builds-").FullName;
        try
        {
            await using var ours = PeerDaemon.Start("orch", ServiceStart.OrchDaemon);
            await using var theirs = PeerDaemon.Start("docker", ServiceStart.DockerDaemon);
            foreach (var daemon in new[] { ours, theirs })
            {
                using var api = new EngineDriver(daemon.Socket);
                await api.WaitReadyAsync();
                await api.ImportAsync(ServiceStart.Busybox(), "busybox");
            }

            var cases = Cases(folder, files);
            foreach (var buildKit in kits)
            {
                foreach (var (what, context, prepare) in cases)
                    await CompareAsync(what, context, prepare, rounds, buildKit, ours, theirs);
            }

            return 0;
        }
        finally
        {
            Directory.Delete(folder, recursive: true);
        }
    }

    /// <summary>Each with what happens before a build that is measured: nothing, a change, or a build that fills the cache.</summary>
    private static List<(string What, string Context, Action<string> Prepare)> Cases(string folder, int files)
    {
        var steps = Context(folder, "steps", "FROM busybox\nCOPY first /first\n"
            + string.Concat(Enumerable.Range(3, Steps - 3).Select(i => Run($"echo {i} > /{i}"))) + "COPY last /last\n");
        string Stages(string name, string work) => Context(
            folder, name,
            string.Concat(Enumerable.Range(1, 4).Select(i => $"FROM busybox AS s{i}\nCOPY first /first\n{Run($"{work}echo {i} > /{i}")}"))
            + "FROM scratch\n" + string.Concat(Enumerable.Range(1, 4).Select(i => $"COPY --from=s{i} /{i} /{i}\n")));
        var large = Context(folder, "large", "FROM busybox\nCOPY . /all\n");
        for (var i = 0; i < files; i++)
        {
            var below = Path.Combine(large, $"{i / 500}");
            Directory.CreateDirectory(below);
            File.WriteAllText(Path.Combine(below, $"{i}.txt"), $"{i}");
        }

        return
        [
            ($"{Steps} steps, nothing in the cache", steps, c => Change(c, "first")),
            ($"{Steps} steps, all in the cache", steps, _ => { }),
            ("one changed file in the last step", steps, c => Change(c, "last")),
            ("four independent stages of half a second", Stages("slow", "/bin/busybox sleep 0.5; "), c => Change(c, "first")),
            ("four independent stages that only write a file", Stages("quick", ""), c => Change(c, "first")),
            ($"a context of {files} files, unchanged", large, _ => { }),
        ];
    }

    private static async Task CompareAsync(
        string what, string context, Action<string> prepare, int rounds, string buildKit, PeerDaemon ours, PeerDaemon theirs)
    {
        (string Client, PeerDaemon Daemon)[] ways = [(OrchBinary.Path, ours), ("docker", ours), ("docker", theirs)];
        var times = ways.Select(_ => new List<double>()).ToArray();
        for (var round = -1; round < rounds; round++)
        {
            foreach (var (i, (client, daemon)) in ways.Index())
            {
                prepare(context);
                var time = await BuildAsync(client, daemon, context, buildKit);
                if (round >= 0) // the first round warms up, and fills the cache
                    times[i].Add(time);
            }
        }

        var peer = buildKit == "1" ? "BuildKit" : "Docker";
        BenchReport.Print($"{what}, each with its own client", "orch", times[0], peer, times[2], "s");
        BenchReport.Print($"{what}, both with docker's client", "orch", times[1], peer, times[2], "s");
    }

    private static async Task<double> BuildAsync(string client, PeerDaemon daemon, string context, string buildKit)
    {
        var start = new ProcessStartInfo(client, ["-H", $"unix://{daemon.Socket}", "build", "-q", "-t", "built", context])
        {
            UseShellExecute = false, RedirectStandardOutput = true, RedirectStandardError = true,
            Environment = { ["DOCKER_BUILDKIT"] = buildKit },
        };
        var started = Stopwatch.GetTimestamp();
        using var build = Process.Start(start)!;
        var errors = build.StandardError.ReadToEndAsync();
        await build.StandardOutput.ReadToEndAsync();
        await build.WaitForExitAsync();
        return build.ExitCode == 0
            ? Stopwatch.GetElapsedTime(started).TotalSeconds
            : throw new InvalidOperationException($"the build of {context} failed: {await errors}\n{daemon.Log}");
    }

    private static string Context(string folder, string name, string dockerfile)
    {
        var context = Directory.CreateDirectory(Path.Combine(folder, name)).FullName;
        File.WriteAllText(Path.Combine(context, "Dockerfile"), dockerfile);
        Change(context, "first");
        Change(context, "last");
        return context;
    }

    private static void Change(string context, string file) =>
        File.WriteAllText(Path.Combine(context, file), Convert.ToHexString(RandomNumberGenerator.GetBytes(16)));
}
