using System.Text.Json;
using Orchestrator.Cli.Output;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Templates;

namespace Orchestrator.Tests.Unit.Cli.Commands;

/// <summary>Users' text in the output of commands.</summary>
public sealed class EscapingTests
{
    private const string Text = "a\e[2J\u009b\u202e\nFORGED";
    private const string Escaped = @"a\u001b[2J\u009b\u202e\nFORGED";

    /// <summary>The daemon's responses. <c>TEXT</c> stands for the user's text.</summary>
    private static readonly (string Path, string Json)[] Responses =
    [
        ("/networks", """[{"Id":"n1","Name":"TEXT"}]"""),
        ("/networks/n1", """{"Id":"n1","Name":"TEXT"}"""),
        ("/nodes", """[{"ID":"n1","Spec":{},"Status":{},"Description":{"Hostname":"TEXT"}}]"""),
        ("/nodes/n1", """
            {"ID":"n1","Spec":{"Labels":{"TEXT":"TEXT"}},"Status":{},"Description":{"Hostname":"TEXT","TLSInfo":{"TrustRoot":"TEXT"}}}
            """),
        ("/services/web", """{"ID":"s1","Spec":{"Name":"web","TaskTemplate":{"ContainerSpec":{"Image":"web","Args":["TEXT"]}}}}"""),
        ("/secrets/s", """{"ID":"s1","Spec":{"Name":"s","Labels":{"a":"TEXT"}}}"""),
        ("/info", """{"Name":"TEXT","Warnings":["TEXT"]}"""),
        ("/events", """{"Type":"network","Action":"create","Actor":{"ID":"n1","Attributes":{"name":"TEXT"}}}""" + "\n"),
        ("/containers/c/top", """{"Titles":["PID","CMD"],"Processes":[["1","TEXT"]]}"""),
        ("/containers/c/changes", """[{"Path":"TEXT","Kind":1}]"""),
    ];

    [Theory]
    [InlineData("network", "ls")]
    [InlineData("network", "ls", "--format", "table {{.Name}}\t{{.ID}}")]
    [InlineData("node", "ls")]
    [InlineData("node", "inspect", "--pretty", "n1")]
    [InlineData("service", "inspect", "--pretty", "web")]
    [InlineData("secret", "inspect", "--pretty", "s")]
    [InlineData("info")]
    [InlineData("events")]
    [InlineData("top", "c")]
    [InlineData("diff", "c")]
    [InlineData("network", "prune", "-f")]
    [InlineData("pull", "web:1")]
    public async Task Users_text_neither_commands_the_terminal_nor_begins_a_line(params string[] command)
    {
        var ran = await RunAsync(command);

        Assert.Contains(Escaped, ran.Out, StringComparison.Ordinal);
        AssertHarmless(ran.Out + ran.Error);
    }

    [Theory]
    [InlineData("network", "rm", "n1")]
    [InlineData("volume", "create", "v")]
    [InlineData("swarm", "leave")]
    public async Task An_error_neither_commands_the_terminal_nor_begins_a_line(params string[] command)
    {
        var ran = await RunAsync(command);

        Assert.Contains("FORGED", ran.Error, StringComparison.Ordinal);
        AssertHarmless(ran.Error);
    }

    [Fact]
    public async Task A_script_gets_the_exact_text_from_a_template_and_from_JSON()
    {
        Assert.Equal(Text + "\n", (await RunAsync("network", "ls", "--format", "{{.Name}}")).Out);
        Assert.Equal(Text + "\n", (await RunAsync("network", "inspect", "-f", "{{.Name}}", "n1")).Out);
        var (row, all) = ((await RunAsync("network", "ls", "--format", "json")).Out, (await RunAsync("network", "inspect", "n1")).Out);
        Assert.Equal(Text, JsonElement.Parse(row).GetProperty("Name").GetString());
        Assert.Equal(Text, JsonElement.Parse(all)[0].GetProperty("Name").GetString());
        AssertHarmless(row + all);
    }

    [Fact]
    public void On_a_terminal_the_values_of_a_template_are_escaped_and_its_own_colours_stay()
    {
        var listing = new Listing<string>([new("Name", "NAME", name => name)], ["Name"]);
        Assert.Equal($"\e[1m{Escaped}\n", listing.Render([Text], "\e[1m{{.Name}}", isTerminal: true));
        Assert.Equal(
            "\e[1ma\\u001b",
            Template.Parse("\e[1m{{.}}").Render(JsonElement.Parse("\"a\\u001b\""), ControlCharacters.EscapeKeepingLines));
    }

    [Fact]
    public async Task Completion_leaves_out_a_name_with_control_characters()
    {
        var ran = await RunAsync("__complete", "--", "network", "rm", "");
        Assert.Equal((0, ""), (ran.Code, ran.Out));
    }

    [Fact]
    public async Task Only_the_literal_parts_of_an_interpolated_line_keep_their_line_ends()
    {
        await using var text = new StringWriter();
        await using var writer = new TerminalWriter(text);

        await writer.WriteLineAsync($"name:\n\t{Text} {1.5,5:F2}|{"a",-2}|");

        Assert.Equal($"name:\n\t{Escaped}  1.50|a |\n", text.ToString());
    }

    private static void AssertHarmless(string output)
    {
        Assert.DoesNotContain(output, c => ControlCharacters.Includes(c) && c is not ('\n' or '\t'));
        Assert.DoesNotContain("\nFORGED", output, StringComparison.Ordinal);
    }

    private static async Task<CliResult> RunAsync(params string[] command)
    {
        static string Fill(string json) => json.Replace("TEXT", Escaped, StringComparison.Ordinal);

        await using var engine = await FakeEngine.StartAsync();
        foreach (var (path, json) in Responses)
            engine.On($"GET {path}", Fill(json));
        engine.On("POST /networks/prune", Fill("""{"NetworksDeleted":["TEXT"]}"""))
            .On("POST /images/create", Fill("""{"status":"TEXT"}""") + "\n")
            .On("DELETE /networks/n1", Fill("""{"message":"TEXT"}"""), 409)
            .On("POST /swarm/leave", Fill("""{"message":"TEXT"}"""), 409)
            .On("POST /volumes/create", Fill("""{"message":"TEXT","Problems":[{"Where":"Name","Message":"TEXT"}]}"""), 400);
        return await engine.RunAsync(command);
    }
}
