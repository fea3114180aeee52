namespace Orchestrator.Tests.Integration.Hosts;

public sealed class BuildCrashTests
{
    /// <summary>The step ends by itself only if its cache says that it has run before.</summary>
    private const string Dockerfile = """
        FROM busybox
        RUN date +%N > /first
        RUN --mount=type=cache,target=/c if mkdir /c/seen; then echo half > /half; sleep 98766; fi; echo whole > /whole
        """;

    [Fact]
    public async Task After_a_crash_of_the_daemon_a_build_continues_from_its_cache()
    {
        await using var host = await OrchHost.StartAsync();
        await File.WriteAllBytesAsync($"{host.Root}/busybox.tar", TestImages.Busybox());
        (await host.OrchAsync("load", "-i", $"{host.Root}/busybox.tar")).Succeeded();
        var context = Directory.CreateDirectory($"{host.Root}/context").FullName;
        await File.WriteAllTextAsync($"{context}/Dockerfile", Dockerfile);
        string[] build = ["build", "--network", "none", "-t", "crashed", context];

        var interrupted = host.OrchAsync(build);
        await Shell.EventuallyAsync("the second step", () => Shell.RunAsync("ps", ["-eo", "args"]),
            r => r.Output.Contains("sleep 98766\n", StringComparison.Ordinal));
        await host.KillDaemonAsync();
        Assert.NotEqual(0, (await interrupted).ExitCode);

        await host.StartDaemonAsync();
        Assert.DoesNotContain("sleep 98766\n", (await Shell.RunAsync("ps", ["-eo", "args"])).Output, StringComparison.Ordinal);
        Assert.Empty(Directory.GetFileSystemEntries($"{host.Root}/data/build"));
        var again = (await host.OrchAsync(build)).Succeeded();
        Assert.Equal(1, again.Output.Split("Using cache").Length - 1);
        Assert.Equal("whole\n",
            (await host.OrchAsync("run", "--rm", "--network", "none", "crashed", "sh", "-c", "cat /whole /half 2>/dev/null")).Output);
    }
}
