using System.Globalization;

namespace Orchestrator.Tests;

/// <summary>The timeout of a wait for something that must happen. Only a test that fails waits so long.</summary>
internal static class TestTimeout
{
    /// <summary>90 seconds, or the seconds in <c>ORCH_TEST_TIMEOUT</c>: an emulated machine needs more.</summary>
    internal static TimeSpan Default { get; } = TimeSpan.FromSeconds(
        int.Parse(Environment.GetEnvironmentVariable("ORCH_TEST_TIMEOUT") ?? "90", CultureInfo.InvariantCulture));
}
