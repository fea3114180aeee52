using System.Text;
using System.Text.RegularExpressions;
using Orchestrator.Shared.Model.Changes;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Tests.Acceptance.Dashboard;

/// <summary>The relative paths of a file that is pasted into the dashboard.</summary>
public sealed partial class PastedPathTests
{
    [Fact]
    public async Task Each_stack_gets_a_volume_and_keeps_its_data()
    {
        using var work = new ScratchFolder();
        await using var lab = await LabCluster.UpAsync(1);
        var orch = lab.Orch();
        await using var dashboard = orch.Start("dashboard");
        var login = new Uri(LoginUrl().Match(await dashboard.PrintsAsync("key=")).Value);
        var curl = CommandRunner.Machine.With($"curl -sS --noproxy * -b {work.At("cookies")} -c {work.At("cookies")}");
        await curl.RunAsync(login.ToString());

        await PasteAsync("one", "one");
        await PasteAsync("two", "two");
        await PasteAsync("one", "again");

        await orch.ShowsAsync("exec one_app cat /data/who", "^one\nagain$");
        await orch.ShowsAsync("exec two_app cat /data/who", "^two$");

        async Task PasteAsync(string stack, string word)
        {
            var file = $$"""
                services:
                  app:
                    image: busybox:latest
                    init: true
                    command: [sh, -c, "echo {{word}} >>/data/who; exec sleep 1d"]
                    volumes: ["./data:/data"]
                """;
            var body = Encoding.UTF8.GetString(ModelJson.Write(new PastedStack { Text = file }));
            await curl.WithInput(body).RunAsync($"--fail-with-body -X PUT --json @- {new Uri(login, $"/own/stacks/{stack}")}");
            await orch.EventuallyAsync($"exec {stack}_app grep {word} /data/who");
        }
    }

    [GeneratedRegex(@"http://\S+key=\w+", RegexOptions.CultureInvariant)]
    private static partial Regex LoginUrl();
}
