using System.Text.RegularExpressions;

namespace Orchestrator.Tests.Integration.Compatibility;

/// <summary>Routes of released versions, on a real daemon. The unit test of the same lists cannot see what the daemon maps.</summary>
public sealed class ReleasedRouteTests
{
    [Fact]
    public async Task The_daemon_maps_every_released_route()
    {
        var routes = Directory.GetFiles(Checkout.At("tests/unit/Compatibility/Released"), "routes.txt", SearchOption.AllDirectories)
            .SelectMany(File.ReadLines).Distinct().Select(line => line.Split(' '))
            .Select(words => (Method: words[0], Path: Regex.Replace(words[1], "{[^}]*}", "x"))).ToList();
        await using var host = await OrchHost.StartAsync();

        // No route takes OPTIONS, so no handler runs, and the error names the methods that the path takes.
        var responses = (await Shell.RunAsync(
                "curl", ["-sS", "-X", "OPTIONS", "-w", @"\n", "--unix-socket", host.Socket, .. routes.Select(r => $"http://orch{r.Path}")]))
            .Succeeded().Output.Split('\n', StringSplitOptions.RemoveEmptyEntries);

        Assert.NotEmpty(routes);
        Assert.Equal(routes.Count, responses.Length);
        Assert.Empty(routes.Where((route, index) => !Regex.IsMatch(responses[index], $" takes .*{route.Method}")).ToList());
    }
}
