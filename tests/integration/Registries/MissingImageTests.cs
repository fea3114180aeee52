using System.Collections.Concurrent;
using System.Diagnostics;

namespace Orchestrator.Tests.Integration.Registries;

/// <summary>A service whose image its registry does not have.</summary>
public sealed class MissingImageTests : IAsyncLifetime
{
    /// <summary>The shortest time between two pulls of a missing image.</summary>
    private const int Pause = 5;

    private readonly ScratchFolder empty = new();
    private readonly ConcurrentQueue<string> asked = new();
    private readonly string address = $"127.0.0.1:{FreePorts.Next()}";
    private OrchHost host = null!;
    private Process? registry;

    private string Mistyped => $"{address}/wbe:1";

    public async ValueTask InitializeAsync()
    {
        host = await CliHost.StartAsync();

        // A web server over an empty folder responds with 404 to everything, and names each request.
        string[] command = [.. host.Inside, "/bin/busybox", "httpd", "-f", "-vv", "-p", address, "-h", empty.Path];
        registry = Process.Start(new ProcessStartInfo(command[0], command[1..]) { RedirectStandardError = true, UseShellExecute = false })!;
        registry.ErrorDataReceived += (_, line) =>
        {
            if (line.Data?.Contains("url:/v2/wbe/manifests/", StringComparison.Ordinal) == true)
                asked.Enqueue(line.Data);
        };
        registry.BeginErrorReadLine();
        await Shell.EventuallyAsync("an answering registry", () => host.FetchInsideAsync($"http://{address}/v2/"), r => r.ExitCode == 0);
    }

    public async ValueTask DisposeAsync()
    {
        if (registry is not null)
        {
            registry.Kill();
            await registry.WaitForExitAsync();
            registry.Dispose();
        }

        if (host is not null)
            await host.DisposeAsync();
        empty.Dispose();
    }

    [Fact]
    public async Task Its_tasks_leave_the_registry_alone_between_attempts_and_a_person_does_not_wait()
    {
        var began = Stopwatch.GetTimestamp();
        (await host.OrchAsync("service", "create", "-d", "--name", "web", "--replicas", "3", "--restart-delay", "0s", "--no-resolve-image",
            Mistyped, "sleep", "1000"))
            .Succeeded();
        await Shell.EventuallyAsync("a task that waits", () => host.OrchAsync("service", "ps", "--no-trunc", "web"),
            r => r.Output.Contains("; next attempt at ", StringComparison.Ordinal)
                && r.Output.Contains("NEXT ATTEMPT", StringComparison.Ordinal));
        // The first request is the manager's, which resolves the tag.
        await Shell.EventuallyAsync("a second attempt", () => Task.FromResult(asked.Count - 1), n => n >= 2);
        Assert.InRange(asked.Count - 1, 2, 1 + (Stopwatch.GetElapsedTime(began).TotalSeconds / Pause));

        var before = asked.Count;
        var pull = await host.OrchAsync("pull", Mistyped);
        Assert.True(pull.ExitCode != 0 && pull.Error.Contains("answered 404", StringComparison.Ordinal), $"{pull}");
        await Shell.EventuallyAsync("the person's request", () => Task.FromResult(asked.Count), n => n > before);

        (await host.OrchAsync("tag", "busybox", Mistyped)).Succeeded();
        await Shell.EventuallyAsync("tasks with the image that was brought here", () => host.TaskPidsAsync("web"), pids => pids.Count == 3);
    }
}
