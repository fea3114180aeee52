using System.Text;
using Orchestrator.Cli.Compose;
using Orchestrator.Daemon.Settings;
using Orchestrator.Shared.Model;

namespace Orchestrator.Tests.Unit.Manual;

/// <summary>Files that the manual shows work when they are copied. The acceptance tests run those of guide and README.</summary>
public sealed class SampleTests
{
    [Fact]
    public void Every_stack_file_in_a_page_is_valid()
    {
        var samples = (
            from page in DocumentPage.All
            where !page.IsGuide && page.Name != "README.md" // their files need each other and their variables
            from block in page.Blocks
            where block.Language == "yaml" && block.Text.Split('\n').Contains("services:", StringComparer.Ordinal)
            select (page.Name, Result: Read(block.Text))).ToList();

        Assert.Contains(samples, sample => sample.Name == "docs/reference/compose.md");
        Assert.Empty(samples.SelectMany(sample => sample.Result.Problems.Select(problem => $"{sample.Name}: {problem}")));
    }

    [Fact]
    public void Every_daemon_json_in_a_page_is_valid()
    {
        var problems = new List<Problem>();
        var samples = (
            from page in DocumentPage.All
            from block in page.Blocks
            where block.Language == "json" && block.Introduction.Contains("daemon.json", StringComparison.Ordinal)
            select FileSettings.Read(block.Text, page.Name, problems)).ToList();

        Assert.Empty(problems);
        Assert.NotEmpty(samples);
        Assert.Empty(samples.SelectMany(sample => sample.Unused));
    }

    [Fact]
    public void The_examples_can_run_side_by_side()
    {
        var ports = (
            from path in Directory.GetFiles(Checkout.At("examples"), "*.yml", SearchOption.AllDirectories)
            from service in Read(File.ReadAllText(path)).File?.Services ?? []
            from port in service.Ports
            select (port.PublishedPort, File: Path.GetFileName(path))).ToList();

        Assert.Contains(ports, port => port.File == "hooks.yml");
        Assert.Contains(ports, port => port.File == "shop.yml");
        Assert.Empty(ports.GroupBy(port => port.PublishedPort, port => port.File).Where(users => users.Skip(1).Any())
            .Select(users => $"{string.Join(" and ", users)} publish {users.Key}"));
    }

    [Fact]
    public void The_readme_of_the_example_stacks_has_one_line_for_each_file() => Assert.Equal(
        new DirectoryInfo(Checkout.At("examples/stacks")).EnumerateFileSystemInfos().Select(entry => entry.Name)
            .Where(name => name != "README.md").Order(StringComparer.Ordinal),
        File.ReadLines(Checkout.At("examples/stacks/README.md")).Where(line => line.StartsWith("| [", StringComparison.Ordinal))
            .Select(line => line.Split('(', ')')[1]).Order(StringComparer.Ordinal));

    /// <summary>Every file that the stack names exists.</summary>
    private static ComposeResult Read(string yaml) => ComposeReader.Read(new ComposeInputs
    {
        Files = [new("stack.yml", Encoding.UTF8.GetBytes(yaml), null)], Folder = "/srv", ReadFile = _ => "NAME=value\n"u8.ToArray(),
    });
}
