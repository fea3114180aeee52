using System.Text;

namespace Orchestrator.Cli.Commands.Stacks;

/// <summary>
/// Holds back the output of a build for as long as its steps come from the cache. At the first step that does work, all of it is passed on.
/// </summary>
internal sealed class CachedStepFilter(TextWriter target) : TextWriter
{
    private const string Arrow = " ---> ";

    private readonly StringBuilder held = new();
    private bool awaitsCacheHit;

    /// <summary>No step has done work so far, and no output was passed on.</summary>
    internal bool IsHolding { get; private set; } = true;

    public override Encoding Encoding => target.Encoding;

    public override void Write(char value) => Write(new string(value, 1));

    /// <summary>The daemon sends the lines of steps whole, so a part of a line is a step's own output.</summary>
    public override void Write(string? value)
    {
        if (IsHolding && value is [.., '\n'] && value[..^1].Split('\n').All(IsRoutine))
        {
            held.Append(value);
            return;
        }

        Release();
        target.Write(value);
    }

    public override Task WriteAsync(string? value)
    {
        Write(value);
        return Task.CompletedTask;
    }

    public override void Flush() => target.Flush();

    public override Task FlushAsync(CancellationToken cancellationToken) => target.FlushAsync(cancellationToken);

    /// <summary>Passes on the lines that were held back, and all further ones.</summary>
    internal void Release()
    {
        IsHolding = false;
        target.Write(held.ToString());
        held.Clear();
    }

    private bool IsRoutine(string line)
    {
        if (line.StartsWith("Step ", StringComparison.Ordinal) && line.Split(' ') is [_, _, ":", var keyword, ..])
        {
            // The other instructions only change the image's settings, and have no entry in the cache.
            awaitsCacheHit = keyword.ToUpperInvariant() is "RUN" or "COPY" or "ADD";
            return true;
        }

        awaitsCacheHit &= line != $"{Arrow}Using cache";
        return !awaitsCacheHit
            && (line.StartsWith(Arrow, StringComparison.Ordinal) || line.StartsWith("Successfully ", StringComparison.Ordinal));
    }
}
