using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Tests.Acceptance.Manual;

/// <summary>Runs the commands at the head of each file in <c>examples/stacks</c>, on the first node of a lab of its own.</summary>
public sealed class ExampleTests
{
    private const string Indent = "#   ";

    private static readonly string Folder = Checkout.At("examples/stacks");

    public static TheoryData<string> Files =>
        [.. Environment.GetEnvironmentVariable("ORCH_EXAMPLES")?.Split(',') ?? ListFiles().Where(file => ReadCommands(file).Count > 0)];

    [Fact]
    public void Every_file_is_deployed_by_a_head_and_every_step_fits_its_head()
    {
        var deploys = ListFiles().SelectMany(ReadCommands).Where(line => line.Contains("stack deploy", StringComparison.Ordinal)).ToList();
        Assert.All(ListFiles(), file => Assert.Contains(deploys, line => line.Contains($"{file} ", StringComparison.Ordinal)));
        Assert.Empty(
            from example in ExampleScenario.ByFile
            from step in example.Value.Steps
            where !ReadCommands(example.Key).Exists(step.Matches)
            select $"{example.Key} has no command with '{step.Words}'");
    }

    [Theory]
    [MemberData(nameof(Files))]
    public async Task An_example_works_as_its_head_says(string file)
    {
        var scenario = ExampleScenario.ByFile.GetValueOrDefault(file) ?? new();
        Assert.SkipWhen(scenario.SkipReason is not null, scenario.SkipReason ?? "");
        using var work = new ScratchFolder();
        await CommandRunner.Machine.RunAsync($"cp -a '{Checkout.At("examples")}' {work.Path}");
        await using var lab = await LabCluster.UpAsync(scenario.Hosts, ["--managers", "1", .. scenario.LabFlags]);
        if (scenario.Image is { } image)
            await lab.LoadProgramsAsync(image);
        foreach (var line in ReadCommands(file))
        {
            var step = Array.Find(scenario.Steps, step => step.Matches(line)) ?? new("");
            var shell = ChooseShell(lab, work, line);
            if (step.Before is { } before)
                await ChooseShell(lab, work, before).RunAsync(ShellQuoting.Quote(before));
            TestContext.Current.TestOutputHelper?.WriteLine(line);
            if (line.Split(' ') is ["orch", "lab", var verb, .. var rest])
                (await lab.LabAsync(verb, rest)).Succeeded();
            else
                await RunAsync(shell, step.Translate(line), step);
        }

        if (scenario.Check is var (command, pattern))
            await ChooseShell(lab, work, command).EventuallyAsync(ShellQuoting.Quote(command), pattern);
    }

    private static IEnumerable<string> ListFiles() =>
        new DirectoryInfo(Folder).EnumerateFiles("*.yml").Select(file => file.Name).Order(StringComparer.Ordinal);

    /// <summary>An indented URL is no command.</summary>
    private static List<string> ReadCommands(string file) =>
    [
        .. File.ReadLines(Path.Combine(Folder, file)).TakeWhile(line => line.StartsWith('#'))
            .Where(line => line.StartsWith(Indent, StringComparison.Ordinal)).Select(line => line[Indent.Length..])
            .Where(line => !line.Split(' ')[0].Contains("://", StringComparison.Ordinal)),
    ];

    /// <summary>The scripts that make images need the machine's packages. Backups stay in the test's folder.</summary>
    private static CommandRunner ChooseShell(LabCluster lab, ScratchFolder work, string line) =>
        (line.StartsWith("examples/images/", StringComparison.Ordinal)
            ? CommandRunner.Machine.With($"env ORCH='{lab.Program}' ORCH_HOST=unix://{lab.Socket("host1")}")
            : lab.Inside("host1").With($"env no_proxy=* BACKUP_TO={work.At("backups")}"))
        .With($"env -C {work.Path} HOME={work.Path} bash -eo pipefail -c");

    private static Task RunAsync(CommandRunner shell, string line, ExampleStep step)
    {
        var quoted = ShellQuoting.Quote(line);
        if (step.Asks)
            return shell.WithInput("y\n").ShowsAsync(ShellQuoting.Quote($"script -qec {quoted} /dev/null"), step.Shows);
        if (line.Contains(" logs -f ", StringComparison.Ordinal))
            return shell.EventuallyAsync(ShellQuoting.Quote($"timeout 5 bash -c {quoted} || [ $? = 124 ]"), step.Shows);
        return step.IsRepeated ? shell.EventuallyAsync(quoted, step.Shows) : shell.ExitsAsync(quoted, step.ExitCode, step.Shows);
    }
}
