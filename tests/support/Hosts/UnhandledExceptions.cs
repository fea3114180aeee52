using System.Text.RegularExpressions;

namespace Orchestrator.Tests.Support;

/// <summary>Collects the unhandled exceptions from the logs of daemons and proxies, and fails the test that has caused one.</summary>
/// <remarks>
/// An exception is unhandled if it has ended a process or reached Kestrel, or if its type shows a fault of the code, wherever it was
/// caught. The world's failures, such as a full disk, have other types, and tests cause them on purpose.
/// </remarks>
internal sealed partial class UnhandledExceptions
{
    private const string ListPath = "tests/support/Hosts/expected-exceptions.txt";

    private static readonly string[] Expected =
        [.. File.ReadLines(Checkout.At(ListPath)).Where(line => line.Length > 0 && !line.StartsWith('#'))];

    private readonly Lock guard = new();
    private readonly Dictionary<string, string> sources = [];

    /// <summary>Reads a log, if it exists. An entry that was read before counts once.</summary>
    internal void Read(string source, string path)
    {
        string log;
        try
        {
            log = File.ReadAllText(path);
        }
        catch (IOException)
        {
            return; // the program has not run, or its host is off
        }

        lock (guard)
        {
            foreach (var entry in Find(log).Where(entry => !Expected.Any(text => entry.Contains(text, StringComparison.Ordinal))))
                sources[entry] = source;
        }
    }

    internal void AssertNone()
    {
        lock (guard)
        {
            if (sources.Count == 0)
                return;
            Assert.Fail(
                $"Unhandled exception. Fix it, or add a part of one of its lines, such as its message, as a line to {ListPath}:\n"
                + string.Join('\n', sources.Take(5).Select(found => $"{found.Value}: {found.Key}")));
        }
    }

    /// <summary>The entries of a log, as text or JSON, that have an unhandled exception. Indented lines continue an entry.</summary>
    internal static IEnumerable<string> Find(string log) =>
        Entry().Matches(log).Select(entry => entry.Value).Where(entry => Unhandled().IsMatch(entry));

    [GeneratedRegex(@"^\S.*(\n .*)*", RegexOptions.Multiline | RegexOptions.ExplicitCapture)]
    private static partial Regex Entry();

    /// <summary><see cref="ObjectDisposedException"/> is no such type: it tells work that a stop has closed its socket.</summary>
    [GeneratedRegex(
        """
        \AUnhandled\ [Ee]xception | \AProcess\ terminated | An\ unhandled\ exception\ was\ thrown
        | (\n\ +|"error":"|--->\ )System\.(\w+\.)*
          (NullReference|Argument\w*|IndexOutOfRange|KeyNotFound|InvalidCast|InvalidOperation|Unreachable|NotSupported|NotImplemented
          |Overflow|DivideByZero|TypeInitialization|MissingMethod)Exception
        """,
        RegexOptions.IgnorePatternWhitespace | RegexOptions.ExplicitCapture)]
    private static partial Regex Unhandled();
}
