using System.Globalization;
using Orchestrator.Tests.Bench.Cluster;

namespace Orchestrator.Tests.Bench.SharedFolders;

/// <summary>The stack <c>app</c> in a lab of three hosts. It grows by shared folders and services.</summary>
internal sealed class SharedFolderLab(BenchLab lab)
{
    internal const string Primary = "host1", Client = "host2", Unused = "host3";

    internal const string Idle = "image: busybox, init: true, command: [sleep, 1d]";

    private static readonly (string Role, string Pattern)[] Programs =
        [("server", "/glusterfsd "), ("client", "/glusterfs "), ("relay", " share-relay ")];

    private readonly List<string> services = [];
    private readonly List<string> volumes = [];

    internal static string MountPoint(string folder) => $"/run/orch/shares/mounts/app_{folder}";

    internal static string Service(string name, string host, string keys) =>
        $$"""{{name}}: { {{keys}}, deploy: {placement: {constraints: [node.hostname == {{host}}]}, update_config: {monitor: 1ms} } }""";

    /// <summary>The folder's first service may run only on <see cref="Primary"/>, which makes that node its primary.</summary>
    internal Task AddFolderAsync(string name) =>
        DeployAsync([Service($"first-{name}", Primary, $"{Idle}, volumes: [{name}:/folder]")], $"{name}: {{x-orch: {{data: shared}}}}");

    internal async Task DeployAsync(string[] newServices, params string[] newVolumes)
    {
        services.AddRange(newServices);
        volumes.AddRange(newVolumes);
        var file = Path.Combine(lab.Data(Primary), "compose.yml");
        await File.WriteAllLinesAsync(
            file, ["services:", .. services.Select(line => $"  {line}"), "volumes:", .. volumes.Select(line => $"  {line}")]);
        await lab.RunAsync("exec", Primary, "--", "orch", "stack", "deploy", "--quiet", "--resolve-image", "never", "-c", file, "app");
    }

    /// <summary>Milliseconds for one operation on <see cref="Client"/>. The working directory must be the repository's root.</summary>
    internal async Task<double> TimeAsync(params string[] arguments) => double.Parse(
        await lab.RunAsync("exec", [Client, "--", Path.GetFullPath("tests/bench/scripts/folder-calls"), .. arguments]),
        CultureInfo.InvariantCulture);

    /// <summary>A lab's hosts share the pages of their programs, which lowers each PSS. The resident size is its upper bound.</summary>
    /// <exception cref="InvalidOperationException">The node without a shared folder has one of the programs.</exception>
    internal async Task PrintMemoryAsync(string title)
    {
        Console.WriteLine($"memory with {title}: PSS (resident) in MiB");
        foreach (var (host, name) in new[] { (Primary, "the primary"), (Client, "another node"), (Unused, "a node without") })
        {
            var processes = (await lab.RunAsync("exec", host, "--", "ps", "-ewwo", "pss=,rss=,args=")).Split('\n');
            var found = Programs.Select(program => (program.Role, Lines: Find(processes, program.Pattern)))
                .Where(program => program.Lines.Length > 0).ToList();
            var sizes = found.Select(program => $"{program.Role} ×{program.Lines.Length} {Size(program.Lines)}");
            var total = Size([.. found.SelectMany(program => program.Lines)]);
            Console.WriteLine($"  {name,-14} {(found.Count == 0 ? "no such process" : $"{total}: {string.Join(", ", sizes)}")}");
            if (host == Unused && found.Count > 0)
                throw new InvalidOperationException($"{host} has no shared folder, but runs its programs");
        }
    }

    private static string[] Find(string[] lines, string text) =>
        Array.FindAll(lines, line => line.Contains(text, StringComparison.Ordinal));

    private static string Size(string[] lines) => $"{Sum(lines, 0):F1} ({Sum(lines, 1):F1})";

    private static double Sum(string[] lines, int column) => lines.Sum(
        line => double.Parse(line.Split(' ', StringSplitOptions.RemoveEmptyEntries)[column], CultureInfo.InvariantCulture)) / 1024;
}
