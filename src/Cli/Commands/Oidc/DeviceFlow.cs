using Orchestrator.Shared.Model.Oidc;

namespace Orchestrator.Cli.Commands.Oidc;

/// <summary>The device flow of RFC 8628: the person confirms a code in a browser on any machine.</summary>
internal sealed class DeviceFlow(Shell shell)
{
    /// <summary>The interval if the provider names none, and its growth when the provider asks for that (section 3.5).</summary>
    private const int IntervalSeconds = 5;

    /// <summary>This many attempts in a row may fail, which outlasts an election.</summary>
    private const int MaxFailures = 4;

    internal async Task<LoginResult> RunAsync(LoginSite site, string? user, CancellationToken stop)
    {
        var start = await StartAsync(site, stop);
        await shell.Error.WriteLineAsync($"Open {start.Url} on any device, and confirm the code {start.UserCode}");
        var grant = new LoginGrant { Code = start.DeviceCode ?? "", IsDevice = true, Verifier = start.Verifier, User = user };
        var (seconds, failures) = (start.Interval > 0 ? start.Interval : IntervalSeconds, 0);
        while (true)
        {
            await Task.Delay(TimeSpan.FromSeconds(seconds), shell.Time, stop);
            try
            {
                var result = await site.FinishAsync(grant, stop);
                if (result is not { User: null, Choices.Count: 0 })
                    return result;
                (seconds, failures) = (result.IsTooFrequent ? seconds + IntervalSeconds : seconds, 0);
            }
            catch (LoginException failure) when (failure.IsTransient && ++failures <= MaxFailures)
            {
                await shell.Error.WriteLineAsync($"Trying again: {failure.Message}");
            }
        }
    }

    private static async Task<LoginStart> StartAsync(LoginSite site, CancellationToken stop)
    {
        try
        {
            return await site.StartAsync(new() { IsDevice = true }, stop);
        }
        catch (LoginException refused) when (refused.IsRefusal)
        {
            throw new CommandException($"{refused.Message}\nIf the client may not use the device flow, add --flow browser. "
                + "Or log in on a machine with a browser, and copy its context with \"orch context export\" and \"orch context import\".");
        }
    }
}
