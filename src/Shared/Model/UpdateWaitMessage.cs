namespace Orchestrator.Shared.Model;

/// <summary>The wait message of an update, as in <c>update waits for db to be healthy</c>.</summary>
/// <remarks>
/// The Engine API has no field for the reason, and released managers store and send only this text. It is parsed here and nowhere else:
/// by the client, and by the leader to withdraw the message when the wait ends. Plans derive the wait from the tasks.
/// </remarks>
public static class UpdateWaitMessage
{
    private const string Subject = "update ";
    private const string Prefix = Subject + "waits for ";

    /// <param name="reason">Begins with <c>waits for</c>.</param>
    public static string Format(string reason) => Subject + reason;

    /// <summary>The reason that <see cref="Format"/> received; null for any other message.</summary>
    public static string? Parse(string? message) =>
        message?.StartsWith(Prefix, StringComparison.Ordinal) == true ? message[Subject.Length..] : null;
}
