using System.Text.Json;

namespace Orchestrator.Tests.Acceptance.Clients;

/// <summary>
/// A user journey: everyday use of a client, step by step, against a daemon of its own. A wrong step does not end it, so a failure names
/// all of them.
/// </summary>
internal sealed class Journey : IAsyncDisposable
{
    private readonly List<string> right = [];
    private readonly List<string> wrong = [];

    private Journey(OrchHost host) => Host = host;

    internal OrchHost Host { get; }

    /// <summary>The timeout of one program.</summary>
    internal TimeSpan Limit { get; set; } = TimeSpan.FromMinutes(10);

    /// <summary>Whether programs run on this machine instead of on the host, as they must to control a lab.</summary>
    internal bool IsOnMachine { get; set; }

    internal static string Script(string name) => Checkout.At($"tests/acceptance/Clients/Scripts/{name}");

    /// <summary>Starts a host that has busybox and is in no cluster.</summary>
    internal static async Task<Journey> BeginAsync()
    {
        var host = await OrchHost.StartAsync();
        try
        {
            await CliHost.LoadBusyboxAsync(host);
            return new(host);
        }
        catch
        {
            await host.DisposeAsync();
            throw;
        }
    }

    internal async Task StepAsync(string name, Func<Task> act)
    {
        try
        {
            await act();
            right.Add(name);
        }
        catch (Exception e) // it is the step's result
        {
            wrong.Add($"{name}: {e}");
        }
    }

    /// <summary>Runs a program on the host that prints <c>{"step": NAME, "wrong": REASON or null}</c> for every step.</summary>
    internal async Task RunAsync(
        string program, IReadOnlyList<string> arguments, params IEnumerable<(string Name, string Value)> environment)
    {
        var variables = new Dictionary<string, string>
        {
            ["DOCKER_HOST"] = $"unix://{Host.Socket}", ["DOCKER_CONFIG"] = $"{Host.Root}/client", ["PYTHONDONTWRITEBYTECODE"] = "1",
        };
        foreach (var (name, value) in environment)
            variables[name] = value;
        string[] command = [.. IsOnMachine ? [] : Host.Inside, program, .. arguments];
        var ran = await Shell.RunAsync(command[0], [.. command[1..]], environment: variables, limit: Limit);
        foreach (var line in ran.Output.Split('\n').Where(l => l.StartsWith("{\"step\"", StringComparison.Ordinal)))
        {
            using var step = JsonDocument.Parse(line);
            var name = step.RootElement.GetProperty("step").GetString()!;
            if (step.RootElement.GetProperty("wrong").GetString() is { } reason)
                wrong.Add($"{name}: {reason}");
            else
                right.Add(name);
        }
        if (ran.ExitCode != 0 || right.Count + wrong.Count == 0)
            wrong.Add($"{ran}");
    }

    internal void Finish()
    {
        var count = $"{right.Count} steps were right, {wrong.Count} wrong";
        TestContext.Current.TestOutputHelper!.WriteLine(count);
        Assert.True(wrong.Count == 0 && right.Count > 0, $"{count}:\n{string.Join('\n', wrong)}");
    }

    public ValueTask DisposeAsync() => Host.DisposeAsync();
}
