using Orchestrator.Cli.Client;
using Orchestrator.Cli.Commands.Systems;
using Orchestrator.Shared.Model.Changes;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Cli.Commands.Changes;

/// <summary>
/// Sends a change of services, and asks a person at a terminal before it takes something away. A script is never asked: the manager refuses
/// its grave losses, unless it has accepted them.
/// </summary>
/// <param name="isForced">The user has consented to every loss, also in a protected stack.</param>
internal sealed class LossPrompt(Invocation call, bool isForced)
{
    internal bool IsForced => isForced;

    /// <summary>The codes of the losses to which the user has consented.</summary>
    internal IReadOnlyList<string> Accepted { get; init; } = [];

    /// <summary>CI systems set the variable, and some give their jobs a terminal.</summary>
    internal bool Asks => !isForced && call.Shell is { InputIsTerminal: true, IsTerminal: true, ErrorIsTerminal: true }
        && string.IsNullOrEmpty(call.Shell.Environment.GetValueOrDefault("CI"));

    /// <summary>The parameters that tell the manager of the user's consent.</summary>
    internal (string Name, string? Value)[] Query =>
        [("force", isForced ? "1" : null), ("ask", Asks ? "1" : null), .. Accepted.Select(code => ("accept", (string?)code))];

    /// <param name="send">Gets the path with the user's consent. A refused request has changed nothing.</param>
    /// <exception cref="CommandException">The user has declined.</exception>
    internal async Task<T> SendAsync<T>(string path, Func<string, Task<T>> send, CancellationToken stop)
    {
        path = EngineClient.Query(path, Query);
        while (true)
        {
            try
            {
                return await send(path);
            }
            catch (EngineException refused) when (refused.Problems is [{ Member: ChangePlan.LossMember }, ..])
            {
                var losses = refused.Problems.Select(loss => $"WARNING: {ControlCharacters.Escape(loss.Message)}");
                if (!await Confirmation.ConfirmAsync(call, string.Join('\n', losses), stop))
                    throw new CommandException("nothing was changed");
                path = refused.Problems.Aggregate(path, (query, loss) => EngineClient.Query(query, ("accept", loss.Item)));
            }
        }
    }

    /// <summary>Sends a request without a body. The response may have none either.</summary>
    internal Task<T> SendAsync<T>(HttpMethod method, string path, CancellationToken stop) where T : new() => SendAsync(
        path,
        query => call.Client.SendRawAsync(method, query, null, body => body.Length == 0 ? new() : ModelJson.Read<T>(body), stop),
        stop);
}
