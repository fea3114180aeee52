using System.CommandLine;
using Orchestrator.Cli.Commands;
using Orchestrator.Cli.Commands.Help;
using Orchestrator.Server;

namespace Orchestrator.Tests.Unit.Cli.Commands.Help;

public sealed class HelpTests
{
    private static readonly List<(string Path, Command Command)> All = [.. Walk("orch", CommandTable.Root([], HostCommands.CreateShell()))];

    [Theory]
    [InlineData("")]
    [InlineData("stack")]
    [InlineData("stack deploy")]
    [InlineData("service create")]
    [InlineData("service update")]
    [InlineData("swarm init")]
    [InlineData("node add")]
    [InlineData("run")]
    [InlineData("container exec")]
    public async Task The_help_begins_with_examples_and_is_the_same_by_flag_and_by_command(string path)
    {
        var words = path.Split(' ', StringSplitOptions.RemoveEmptyEntries);
        var help = await Run.OrchAsync([.. words, "--help"]);
        Assert.StartsWith(path.Length == 0 ? "How to:\n" : "Examples:\n", help.Out.Split("\n\n")[1], StringComparison.Ordinal);
        Assert.Equal(help, await Run.OrchAsync(["help", .. words]));
    }

    [Fact]
    public void Every_example_is_a_valid_command_line() => Assert.All(All.SelectMany(c => HelpExamples.For(c.Path)), example =>
    {
        var words = example.Line.Split(' ')[1..];
        var root = CommandTable.Root(words, HostCommands.CreateShell());
        var normal = ArgumentNormalizer.Normalize(root, words);
        Assert.Null(normal.Unknown);
        Assert.Empty(root.Parse(normal.Tokens).Errors);
        Assert.All(
            normal.Tokens.TakeWhile(token => token != "--").Where(token => token.StartsWith("--", StringComparison.Ordinal)),
            flag => Assert.Contains(normal.Command.Options, option => option.Name == flag));
    });

    [Fact]
    public void Every_command_and_option_is_in_one_group() => Assert.All(All, c =>
    {
        Assert.Equal(
            c.Command.Subcommands.Where(s => !s.Hidden).Select(s => s.Name).Order(StringComparer.Ordinal),
            HelpGroups.Commands(c.Path, c.Command).SelectMany(g => g.Members).Select(s => s.Name).Order(StringComparer.Ordinal));
        Assert.Equal(
            c.Command.Options.Where(o => !o.Hidden).Select(o => o.Name).Order(StringComparer.Ordinal),
            HelpGroups.Options(c.Command).SelectMany(g => g.Members).Select(o => o.Name).Order(StringComparer.Ordinal));
    });

    [Fact]
    public void Every_first_word_has_a_heading() =>
        Assert.DoesNotContain(HelpGroups.Commands("orch", All[0].Command), group => group.Title == "Other commands");

    [Theory]
    [InlineData(80)]
    [InlineData(null)]
    public void Every_help_fits_the_terminal_or_a_hundred_columns(int? columns) => Assert.Empty(
        from c in All
        from line in HelpText.Write(c.Path, c.Command, columns is { } width ? new(width, HasColours: false) : null).Split('\n')
        where line.Length > (columns ?? HelpText.MaxColumns)
        select $"{c.Path}: {line}");

    [Fact]
    public async Task A_command_with_an_argument_and_subcommands_shows_both_usages_and_only_its_own_argument()
    {
        var help = (await Run.OrchAsync(["build", "watch", "--help"])).Out;
        Assert.Contains("  orch build watch [OPTIONS] URL#BRANCH:FOLDER\n  orch build watch COMMAND\n", help, StringComparison.Ordinal);
        Assert.DoesNotContain("PATH|URL", help, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("orch deploy, did you mean 'stack deploy'?", "deploy")]
    [InlineData("orch rollback, did you mean 'stack rollback' or 'service rollback'?", "rollback")]
    [InlineData("orch stack deplyo, did you mean 'deploy'?", "help", "stack", "deplyo")]
    public async Task An_unknown_command_gets_the_likely_ones(string error, params string[] args)
    {
        var ran = await Run.OrchAsync(args);
        Assert.Equal((1, $"orch: unknown command: {error}"), (ran.Code, ran.Error.Split('\n')[0]));
    }

    private static IEnumerable<(string Path, Command Command)> Walk(string path, Command command) =>
        command.Subcommands.SelectMany(child => Walk($"{path} {child.Name}", child)).Prepend((path, command));
}
