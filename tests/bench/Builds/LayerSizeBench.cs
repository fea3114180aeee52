using System.Diagnostics;
using System.Globalization;
using Orchestrator.Tests.Bench.Services;

namespace Orchestrator.Tests.Bench.Builds;

/// <summary>The disk that a built layer takes, as a multiple of the disk that its files take, and the CPU time of its build.</summary>
internal static class LayerSizeBench
{
    private static readonly string[] DefaultFolders = ["/usr/bin", "/usr/lib/python3"];

    internal static async Task<int> RunAsync(string[] folders)
    {
        foreach (var folder in folders is [] ? DefaultFolders : folders)
            await MeasureAsync(folder);
        return 0;
    }

    private static async Task MeasureAsync(string folder)
    {
        await using var daemon = PeerDaemon.Start("orch", ServiceStart.OrchDaemon);
        using var api = new EngineDriver(daemon.Socket);
        await api.WaitReadyAsync();
        var (context, data) = (Directory.CreateDirectory($"{daemon.Root}/context").FullName, $"{daemon.Root}/data");
        await File.WriteAllTextAsync($"{context}/Dockerfile", "FROM scratch\nCOPY files /files\n");

        // COPY makes a file of each hard link, and so does this copy.
        await RunAsync("cp", "-R", "--sparse=never", $"{folder}/.", $"{context}/files");
        var (before, cpuBefore) = (await DiskAsync($"{data}/content", $"{data}/layers"), daemon.CpuSeconds);
        await daemon.RunClientAsync(OrchBinary.Path, ["build", "-q", "-t", "built", context]);
        var cpu = daemon.CpuSeconds - cpuBefore;
        var (files, stored) = (await DiskAsync($"{context}/files"), await DiskAsync($"{data}/content", $"{data}/layers") - before);
        Console.WriteLine(string.Create(
            CultureInfo.InvariantCulture,
            $"a built layer of {folder}: files {files:F1} MiB, stored {stored:F1} MiB, ratio {stored / files:F2}; daemon CPU {cpu:F2} s"));
    }

    /// <summary>Allocated blocks, in MiB.</summary>
    private static async Task<double> DiskAsync(params string[] paths) =>
        long.Parse((await RunAsync("du", ["-skc", .. paths])).Split('\n')[^2].Split('\t')[0], CultureInfo.InvariantCulture) / 1024.0;

    private static async Task<string> RunAsync(string program, params string[] arguments)
    {
        using var process = Process.Start(
            new ProcessStartInfo(program, arguments) { RedirectStandardOutput = true, UseShellExecute = false })!;
        var printed = await process.StandardOutput.ReadToEndAsync();
        await process.WaitForExitAsync();
        return process.ExitCode == 0 ? printed : throw new InvalidOperationException($"{program} {string.Join(' ', arguments)} failed");
    }
}
