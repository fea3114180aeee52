using Orchestrator.Cli.Local;

namespace Orchestrator.Tests.Unit.Cli.Commands;

/// <summary>A terminal that has only a width.</summary>
internal sealed class FakeTerminal(int columns) : LocalTerminal
{
    internal override Stream Open(int descriptor) => throw new NotSupportedException();

    internal override TerminalSize Measure(int descriptor) => new(24, columns);

    internal override Action EnterRaw() => throw new NotSupportedException();
}
