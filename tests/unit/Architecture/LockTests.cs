using System.Text.RegularExpressions;

namespace Orchestrator.Tests.Unit.Architecture;

public sealed partial class LockTests
{
    /// <summary>
    /// Such a lock, in an asynchronous method, was not let go by the trimmed release binary, while every development build did.
    /// </summary>
    [Fact]
    public void No_finally_takes_a_lock_itself()
    {
        var sources = Checkout.Sources().ToList();
        Assert.True(sources.Count > 300);
        Assert.Empty(sources.Where(f => LockInFinally().IsMatch(File.ReadAllText(f))).Select(Path.GetFileName));
    }

    [Fact]
    public void A_loop_is_woken_by_a_Wakeup_and_not_by_a_mailbox_of_flags() => Assert.Empty(
        Checkout.Sources().Where(f => File.ReadAllText(f).Contains("Mailbox<bool>", StringComparison.Ordinal)).Select(Path.GetFileName));

    [GeneratedRegex(@"\bfinally\s*\{\s*lock \(", RegexOptions.CultureInvariant)]
    private static partial Regex LockInFinally();
}
