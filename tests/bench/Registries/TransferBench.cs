using System.Diagnostics;
using System.Globalization;
using Orchestrator.Tests.Bench.Services;

namespace Orchestrator.Tests.Bench.Registries;

/// <summary>
/// <c>docker push</c> and <c>docker pull</c> of one image by orch's daemon and by Docker's, in turn. Each has an empty
/// <c>docker-registry</c> on its loopback. A push includes the compression, and a pull the unpacking.
/// </summary>
internal static class TransferBench
{
    private const string Image = "127.0.0.1:5000/bench:1";
    private const string Registry = """
        sh -ec '
        echo "{version: 0.1, storage: {filesystem: {rootdirectory: ROOT/data} }, http: {addr: \"127.0.0.1:5000\"} }" >ROOT/config.yml
        exec docker-registry serve ROOT/config.yml'
        """;

    internal static async Task<int> RunAsync(string[] arguments)
    {
        var rounds = arguments.Length > 0 ? int.Parse(arguments[0], CultureInfo.InvariantCulture) : 3;
        var megabytes = arguments.Length > 1 ? int.Parse(arguments[1], CultureInfo.InvariantCulture) : 500;
        await using var ours = PeerDaemon.Start("orch", ServiceStart.OrchDaemon);
        await using var theirs = PeerDaemon.Start("docker", ServiceStart.DockerDaemon);
        var archive = Path.Combine(ours.Root, "image.tar");
        var files = SampleImage.Write(archive, Image, megabytes * 1_000_000L);
        List<double>[] push = [[], []], pull = [[], []];
        for (var round = 0; round < rounds; round++)
        {
            foreach (var (i, daemon) in new[] { ours, theirs }.Index())
            {
                using (var api = new EngineDriver(daemon.Socket))
                    await api.WaitReadyAsync();
                await using var registry = PeerDaemon.Beside("registry", $"nsenter -t {daemon.Pid} -n {Registry}");
                await DockerAsync(daemon, "load", "-i", archive);
                push[i].Add(await DockerAsync(daemon, "push", Image));
                await DockerAsync(daemon, "rmi", Image);
                pull[i].Add(await DockerAsync(daemon, "pull", Image));
                await DockerAsync(daemon, "rmi", Image);
            }
        }

        var what = $"{megabytes} MB in {SampleImage.Layers} layers and {files} files";
        BenchReport.Print($"push, {what}", "orch", push[0], "Docker", push[1], "s");
        BenchReport.Print($"pull and unpack, {what}", "orch", pull[0], "Docker", pull[1], "s");
        return 0;
    }

    /// <summary>Returns the command's seconds. The disk has no writes of earlier commands left when it begins.</summary>
    private static async Task<double> DockerAsync(PeerDaemon daemon, params string[] words)
    {
        using (var sync = Process.Start("sync"))
            await sync.WaitForExitAsync();
        var began = Stopwatch.GetTimestamp();
        await daemon.RunClientAsync("docker", words);
        return Stopwatch.GetElapsedTime(began).TotalSeconds;
    }
}
