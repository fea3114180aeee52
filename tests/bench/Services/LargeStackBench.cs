using System.Diagnostics;
using System.Globalization;
using Orchestrator.Tests.Bench.Cluster;

namespace Orchestrator.Tests.Bench.Services;

/// <summary>The CPU time of a large stack on one host, beside a tenth of that stack. Each service has a volume.</summary>
internal sealed class LargeStackBench(BenchLab lab, string project)
{
    private const string Host = "host1";

    private static readonly TimeSpan Settling = TimeSpan.FromSeconds(20), IdleTime = TimeSpan.FromSeconds(60);

    private static readonly Step Deploy = new("first deploy", "stack deploy bench"), Remove = new("stack rm", "stack rm -v --force bench");

    private static readonly Step[] Operations =
    [
        new("unchanged deploy", "stack deploy bench"), new("dry run", "stack deploy --dry-run bench"),
        new("problems", "problems", MaxExitCode: 1), new("volume ls", "volume ls"),
        new("update of all services", "stack deploy bench", Version: 2), new("rollback", "stack rollback bench"),
    ];

    internal static async Task<int> RunAsync(string[] arguments)
    {
        var rounds = arguments.Length > 0 ? int.Parse(arguments[0], CultureInfo.InvariantCulture) : 3;
        var services = arguments.Length > 1 ? int.Parse(arguments[1], CultureInfo.InvariantCulture) : 300;
        var project = Directory.CreateTempSubdirectory("orch-stacks-");
        try
        {
            await using var lab = await BenchLab.UpAsync(hosts: 1, managers: 1, OrchBinary.Path, "stacks");
            var bench = new LargeStackBench(lab, project.FullName);
            var operations = arguments is [_, _, "all"] ? Operations : [];
            await bench.CompareStepsAsync([Deploy, .. operations, Remove], rounds, services);
            await bench.CompareIdleAsync(services);
            return 0;
        }
        finally
        {
            project.Delete(recursive: true);
        }
    }

    private static string DescribeStack(int services, int version) => string.Join('\n',
    [
        "services:",
        .. Enumerable.Range(1, services).Select(n => $"  s{n}: {{{DescribeProgram(version)}, volumes: ['v{n}:/data']}}"),
        "volumes:",
        .. Enumerable.Range(1, services).Select(n => $"  v{n}:"),
    ]);

    private static string DescribeProgram(int version) => $"image: busybox:latest, init: true, command: [sleep, {version}d]";

    private async Task CompareStepsAsync(Step[] steps, int rounds, int services)
    {
        var (few, costs) = (services / 10, new List<(Step Step, int Services, double Client, double Daemon)>());
        foreach (var step in steps)
            await MeasureAsync(step, DescribeStack(few, step.Version)); // a warm-up
        foreach (var size in Enumerable.Range(0, rounds).SelectMany(_ => new[] { few, services }))
        {
            foreach (var step in steps)
            {
                var (client, daemon) = await MeasureAsync(step, DescribeStack(size, step.Version));
                costs.Add((step, size, client, daemon));
            }
        }

        foreach (var step in costs.GroupBy(cost => cost.Step))
        {
            var large = step.Where(cost => cost.Services == services).ToList();
            var small = step.Where(cost => cost.Services == few).ToList();
            Print("client", large.ConvertAll(cost => cost.Client), small.ConvertAll(cost => cost.Client));
            Print("daemon", large.ConvertAll(cost => cost.Daemon), small.ConvertAll(cost => cost.Daemon));

            void Print(string process, List<double> ofLarge, List<double> ofSmall) => BenchReport.Print(
                $"{step.Key.Name}: CPU time of the {process}", $"{services} services", ofLarge, $"{few} services", ofSmall, "ms");
        }
    }

    private async Task CompareIdleAsync(int services)
    {
        var ofStack = await MeasureIdleAsync(DescribeStack(services, version: 1));
        var ofReplicas = await MeasureIdleAsync($"services:\n  s: {{{DescribeProgram(version: 1)}, deploy: {{replicas: {services}}}}}");
        BenchReport.Print("CPU time of the idle daemon", $"{services} services", [ofStack], $"{services} replicas", [ofReplicas], "ms/s");
    }

    private async Task<double> MeasureIdleAsync(string file)
    {
        await MeasureAsync(Deploy, file);
        await Task.Delay(Settling, TimeProvider.System);
        var before = ReadDaemonMilliseconds();
        await Task.Delay(IdleTime, TimeProvider.System);
        var used = ReadDaemonMilliseconds() - before;
        await MeasureAsync(Remove, file);
        return used / IdleTime.TotalSeconds;
    }

    /// <summary>Returns the CPU time in milliseconds. The shell reads the client's, which <c>/proc</c> rounds to 10 ms.</summary>
    private async Task<(double Client, double Daemon)> MeasureAsync(Step step, string file)
    {
        await File.WriteAllTextAsync(Path.Combine(project, "compose.yml"), file);
        var script = $"TIMEFORMAT='%3U %3S'; time \"$0\" {step.Command} >/dev/null";
        var start = new ProcessStartInfo("bash", ["-c", script, OrchBinary.Client])
        {
            WorkingDirectory = project, RedirectStandardError = true, UseShellExecute = false,
            Environment = { ["ORCH_HOST"] = $"unix://{lab.Socket(Host)}", ["LC_ALL"] = "C" },
        };
        var before = ReadDaemonMilliseconds();
        using var shell = Process.Start(start)!;
        var errors = await shell.StandardError.ReadToEndAsync();
        await shell.WaitForExitAsync();
        if (shell.ExitCode > step.MaxExitCode)
            throw new InvalidOperationException($"orch {step.Command}: exit code {shell.ExitCode}: {errors}");
        var seconds = errors.TrimEnd().Split('\n')[^1].Split(' ').Sum(part => double.Parse(part, CultureInfo.InvariantCulture));
        return (seconds * 1000, ReadDaemonMilliseconds() - before);
    }

    private double ReadDaemonMilliseconds() => CpuTime.ReadSeconds([lab.Data(Host)]) * 1000;

    /// <param name="Version">That of the stack's file during the command.</param>
    /// <param name="MaxExitCode"><c>problems</c> exits with 1 if the stack leaves its host short of CPU.</param>
    private sealed record Step(string Name, string Command, int Version = 1, int MaxExitCode = 0);
}
