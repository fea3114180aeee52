namespace Orchestrator.Worker.Images.Build.Progress;

/// <summary>Shows work of a build that is not an instruction, such as a transfer, as a step of its own.</summary>
internal static class BuildSteps
{
    /// <summary>The error of a cancelled step. Clients compare this text.</summary>
    internal const string Cancelled = "context canceled";

    /// <param name="events">Null: the client does not show steps.</param>
    /// <param name="name">The step's title.</param>
    internal static async Task<T> RunAsync<T>(this IProgress<BuildEvent>? events, string step, string name, Func<Task<T>> work)
    {
        events?.Report(new StepBegan(step, name));
        try
        {
            var result = await work();
            events?.Report(new StepEnded(step));
            return result;
        }
        catch (Exception e)
        {
            events?.Report(new StepEnded(step) { Error = e is OperationCanceledException ? Cancelled : e.Message });
            throw;
        }
    }

    /// <inheritdoc cref="RunAsync{T}"/>
    internal static Task RunAsync(this IProgress<BuildEvent>? events, string step, string name, Func<Task> work) =>
        events.RunAsync(step, name, async () =>
    {
        await work();
        return true;
    });
}
