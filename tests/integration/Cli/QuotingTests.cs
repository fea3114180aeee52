using System.Text.Json;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Tests.Integration.Cli;

/// <summary>The commands that are offered for copying, as a real shell reads them.</summary>
public sealed class QuotingTests
{
    private static readonly string[] Texts =
    [
        "web_1.a-b", "", "a b", "db;echo more", "$(echo a)`echo b`$HOME", "it's", @"a\'; echo b; '", "\"", "*", "~", "=ls", "{a,b}", "!!",
        "a\nb\n", "a\e[201~\u0003\tb", "a\u202eb\u009b", "größe",
    ];

    [Fact]
    public async Task A_shell_reads_quoted_text_as_one_word()
    {
        var line = $@"printf '%s\0' {string.Join(' ', Texts.Select(ShellQuoting.Quote))}";
        var ran = await Shell.RunAsync("bash", ["-c", line], null, new Dictionary<string, string> { ["LC_ALL"] = "C.UTF-8" });

        Assert.Equal(Texts, ran.Succeeded().Output.Split('\0')[..^1]);
        Assert.DoesNotContain(line, ControlCharacters.Includes);
        Assert.Equal("web_1.a-b", ShellQuoting.Quote(Texts[0]));
    }

    [Fact]
    public async Task The_dashboard_quotes_as_the_command_line_does()
    {
        Assert.SkipUnless(ClientPrograms.Has("node"), "needs the package nodejs");
        var module = await File.ReadAllTextAsync(Checkout.At("src/Dashboard/Web/lib/shell.js"), TestContext.Current.CancellationToken);
        var texts = string.Join(',', Texts.Select(text => $"\"{JsonEncodedText.Encode(text)}\""));

        var ran = await Shell.RunAsync("node", ["--input-type=module"], $"{module}\nconsole.log([{texts}].map(quote).join('\\n'));");

        Assert.Equal(Texts.Select(ShellQuoting.Quote), ran.Succeeded().Output.Split('\n')[..^1]);
    }

    [Fact]
    public async Task Completion_in_bash_inserts_a_name_as_one_word()
    {
        var script = (await Shell.RunAsync(OrchBinary.Client, ["completion", "bash"])).Succeeded().Output;
        const string complete = """
            names() { printf 'db;echo more\t\n--force\tA flag\n'; }
            COMP_WORDS=(names network rm ''); COMP_CWORD=3; _orch; printf '%s\n' "${COMPREPLY[@]}"
            """;

        var ran = await Shell.RunAsync("bash", ["-c", script + complete]);

        Assert.Equal("db\\;echo\\ more\n--force\n", ran.Succeeded().Output);
    }
}
