using System.Text.RegularExpressions;

namespace Orchestrator.Tests.Acceptance.Dashboard;

/// <summary>The relative paths of a file that is pasted into the dashboard.</summary>
public sealed partial class PastedPathTests
{
    [Fact]
    public async Task Each_stack_gets_a_volume_and_a_stack_of_the_last_release_keeps_its_data()
    {
        using var work = new ScratchFolder();
        await using var lab = await LabCluster.UpAsync(1);
        var (orch, source) = (lab.Orch(), $".{work.At("data")}");
        await using var released = new CommandRunner([ReleasedBinary.Path]).Start($"-H unix://{lab.Socket("host1")} dashboard");
        await using var present = orch.Start("dashboard");

        await PasteAsync(released, "old", "first");
        await PasteAsync(present, "old", "second");
        await PasteAsync(present, "one", "one");
        await PasteAsync(present, "two", "two");
        await PasteAsync(present, "one", "again");

        await orch.ShowsAsync("exec old_app cat /data/who", "^first\nsecond$");
        await orch.ShowsAsync("exec one_app cat /data/who", "^one\nagain$");
        await orch.ShowsAsync("exec two_app cat /data/who", "^two$");

        async Task PasteAsync(BackgroundCommand dashboard, string stack, string word)
        {
            var login = new Uri(LoginUrl().Match(await dashboard.PrintsAsync("key=")).Value);
            var curl = CommandRunner.Machine.With($"curl -sS --noproxy * -b {work.At($"{login.Port}")} -c {work.At($"{login.Port}")}");
            await curl.RunAsync(login.ToString()); // a used key leaves the cookie as it is
            var file = $$"""
                services:
                  app:
                    image: busybox:latest
                    init: true
                    command: [sh, -c, "echo {{word}} >>/data/who; exec sleep 1d"]
                    volumes: ["{{source}}:/data"]
                """;
            await curl.WithInput(file).RunAsync($"--fail-with-body -X PUT --data-binary @- {new Uri(login, $"/own/stacks/{stack}")}");
            await orch.EventuallyAsync($"exec {stack}_app grep {word} /data/who");
        }
    }

    [GeneratedRegex(@"http://\S+key=\w+", RegexOptions.CultureInvariant)]
    private static partial Regex LoginUrl();
}
