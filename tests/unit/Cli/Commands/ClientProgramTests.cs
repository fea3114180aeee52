using Orchestrator.Cli.Commands;
using Orchestrator.Server;

namespace Orchestrator.Tests.Unit.Cli.Commands;

/// <summary>The commands without those of a Linux host, as the client for laptops has them.</summary>
public sealed class ClientProgramTests
{
    private static readonly Shell OnServer = HostCommands.CreateShell();

    public static TheoryData<string> Names => [.. HostCommandNames.All];

    [Fact]
    public void The_client_lacks_only_the_commands_of_hosts() => Assert.Equal(
        HostCommandNames.All.Order(StringComparer.Ordinal),
        Paths(OnServer).Except(Paths(OnServer with { HostCommands = null }))
            .Where(path => !HostCommandNames.All.Any(name => path.StartsWith(name + " ", StringComparison.Ordinal)))
            .Order(StringComparer.Ordinal));

    [Theory]
    [MemberData(nameof(Names))]
    public async Task A_command_of_hosts_says_that_it_needs_one(string name)
    {
        foreach (var line in (string[])[name, $"{name} --help", $"{name} --flag value more", $"help {name}"])
        {
            var (code, error) = await RunAsync(line);
            Assert.Equal(1, code);
            Assert.StartsWith($"'orch {name}' needs a Linux host", error, StringComparison.Ordinal);
        }
    }

    private static async Task<(int Code, string Error)> RunAsync(string line)
    {
        using var error = new StringWriter();
        var shell = OnServer with { HostCommands = null, Out = new(TextWriter.Null), Error = new(error), ErrorIsTerminal = false };
        return (await CommandLine.RunAsync(line.Split(' '), shell, TestContext.Current.CancellationToken), error.ToString());
    }

    private static IEnumerable<string> Paths(Shell shell) => Paths("", CommandTable.Root([], shell));

    private static IEnumerable<string> Paths(string prefix, System.CommandLine.Command command) =>
        command.Subcommands.SelectMany(sub => Paths($"{prefix}{sub.Name} ", sub).Prepend(prefix + sub.Name));
}
