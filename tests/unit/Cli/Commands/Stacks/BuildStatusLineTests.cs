using Orchestrator.Cli.Commands.Stacks;

namespace Orchestrator.Tests.Unit.Cli.Commands.Stacks;

public sealed class BuildStatusLineTests
{
    [Theory]
    [InlineData("cached", "Step 2/3 : RUN make\n", " ---> Using cache\n", " ---> 0123\n", "Step 3/3 : CMD x\n", " ---> 4567\n")]
    [InlineData("built (0 of 1 steps cached)", "Step 2/2 : RUN make\n", " ---> Running in 0123\n", "Step by step\n[Warning] x\n")]
    [InlineData("built (1 of 2 steps cached)", "Step 2/4 : WORKDIR /a\n", " ---> Using cache\n", "Step 3/4 : COPY a .\n",
        " ---> Using cache\n", "Step 4/4 : COPY . .\n", " ---> 0123\n", "Successfully built 0123\n")]
    public void A_build_leaves_one_line(string result, params string[] messages) => Assert.Equal(
        [$"✔ Image web: {result}", ""], Show(["Step 1/2 : FROM busybox\n", " ---> 89ab\n", .. messages], line => line.Succeed()));

    [Fact]
    public void The_builders_warning_stays_also_after_output_without_a_line_end() => Assert.Equal(
        ["[Warning] unused", "✘ Image web: failed", ""],
        Show(["Step 1/1 : RUN x\n", " ---> Running in 1\n", "50%", " ---> 2\n", "[Warning] unused\n"], line => line.Fail()));

    [Fact]
    public void A_running_step_shows_its_newest_output_as_text_within_the_screen()
    {
        var line = Assert.Single(Show(["Step 2/5 : RUN npm ci\n", "old\n\e[2Jad", $"ded {new string('x', 200)}\n"], _ => { }));
        Assert.StartsWith("… Image web: 2/5 RUN npm ci  ", line, StringComparison.Ordinal);
        Assert.Contains("added x", line, StringComparison.Ordinal);
        Assert.DoesNotContain('\e', line);
        Assert.InRange(line.Length, 60, 79);
    }

    /// <summary>The lines that stay on the screen.</summary>
    private static string[] Show(string[] messages, Action<BuildStatusLine> end)
    {
        using var terminal = new StringWriter();
        using var status = new BuildStatusLine(terminal, new(80, HasColours: false), "web");
        foreach (var message in messages)
            status.Write(message);
        end(status);
        return [.. terminal.ToString().Split('\n').Select(line => line.Split("\r\e[K")[^1])];
    }
}
