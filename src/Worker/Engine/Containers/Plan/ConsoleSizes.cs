using Orchestrator.Runtime;
using Orchestrator.Shared.Model;

namespace Orchestrator.Worker.Engine.Containers.Plan;

/// <summary>Sizes of terminals as requests carry them: rows and columns.</summary>
internal static class ConsoleSizes
{
    internal static void Check(IReadOnlyList<int> size, string where, List<Problem> problems)
    {
        if (size is not ([] or [>= 0 and <= ushort.MaxValue, >= 0 and <= ushort.MaxValue]))
            problems.Add(new Problem(where, "a terminal's size is two numbers from 0 to 65535: rows and columns"));
    }

    /// <summary>Null when no size is given. Clients without a terminal send 0 by 0.</summary>
    internal static ConsoleSize? From(IReadOnlyList<int> size) =>
        size is [var rows, var columns] && (rows > 0 || columns > 0) ? new ConsoleSize(rows, columns) : null;
}
