using Orchestrator.Shared.Model.Alerts;

namespace Orchestrator.Shared.Model.Validation;

/// <summary>Checks the settings of notifications. No message repeats a URL, because it is a credential.</summary>
internal static class NotificationValidation
{
    private const int MaxUrlLength = 2048;
    private const int MaxNameLength = 60;

    private static string ExpectedUrl => $"expected an http:// or https:// URL of at most {MaxUrlLength} characters, without spaces";

    internal static void Check(ProblemCollector found, NotificationConfig? config, string path)
    {
        if (config is null)
            return;
        found.When(config.Receivers.Count > NotificationConfig.MaxReceivers, $"{path}.Receivers",
            $"a cluster has at most {NotificationConfig.MaxReceivers} receivers");
        var seen = new HashSet<string>(StringComparer.Ordinal);
        foreach (var (index, receiver) in config.Receivers.Index())
        {
            var where = FormattableString.Invariant($"{path}.Receivers[{index}].Url");
            if (receiver is not { Url: { Length: <= MaxUrlLength } text } || !IsHttpUrl(text))
                found.Add(where, ExpectedUrl);
            else
                found.When(!seen.Add(text), where, "this URL is given twice");
        }

        found.When(config.Heartbeat is { Url: { Length: > 0 } monitor } && (monitor.Length > MaxUrlLength || !IsHttpUrl(monitor)),
            $"{path}.Heartbeat.Url", ExpectedUrl);
        found.When(config.After < TimeSpan.FromSeconds(1) || config.After > TimeSpan.FromHours(1), $"{path}.After",
            "the time until an alert fires must be from 1s to 1h");
        found.When(config.ClusterName is { } name && (name.Length is 0 or > MaxNameLength || name.Any(char.IsControl)),
            $"{path}.ClusterName", $"expected one line of at most {MaxNameLength} characters");
    }

    private static bool IsHttpUrl(string text) => !text.Any(c => char.IsWhiteSpace(c) || char.IsControl(c))
        && Uri.TryCreate(text, UriKind.Absolute, out var url) && url is { Scheme: "http" or "https", Host.Length: > 0 };
}
