using Orchestrator.Shared.Model.Alerts;

namespace Orchestrator.Shared.Validation;

/// <summary>Checks the settings of notifications. No message repeats a URL, because it is a credential.</summary>
public static class NotificationValidation
{
    private const int MaxUrlLength = 2048;
    private const int MaxNameLength = 60;

    private static string ExpectedUrl => $"expected an http:// or https:// URL of at most {MaxUrlLength} characters, without spaces";

    /// <summary>Null if a receiver may have the URL.</summary>
    public static string? CheckReceiver(string url)
    {
        if (!IsOneWord(url) || !(MailUrl.HasScheme(url) || IsHttpUrl(url)))
            return $"expected an http://, https://, smtp:// or smtps:// URL of at most {MaxUrlLength} characters, without spaces";
        return MailUrl.HasScheme(url) && MailUrl.Parse(url, out var problem) is null ? problem : null;
    }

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
            var text = receiver?.Url ?? "";
            if (CheckReceiver(text) is { } problem)
                found.Add(where, problem);
            else
                found.When(!seen.Add(text), where, "this URL is given twice");
        }

        found.When(config.Heartbeat is { Url: { Length: > 0 } monitor } && !(IsOneWord(monitor) && IsHttpUrl(monitor)),
            $"{path}.Heartbeat.Url", ExpectedUrl);
        found.When(config.After < TimeSpan.FromSeconds(1) || config.After > TimeSpan.FromHours(1), $"{path}.After",
            "the time until an alert fires must be from 1s to 1h");
        found.When(config.ClusterName is { } name && (name.Length is 0 or > MaxNameLength || name.Any(char.IsControl)),
            $"{path}.ClusterName", $"expected one line of at most {MaxNameLength} characters");
    }

    private static bool IsOneWord(string text) => text.Length <= MaxUrlLength && !text.Any(c => char.IsWhiteSpace(c) || char.IsControl(c));

    private static bool IsHttpUrl(string text) =>
        Uri.TryCreate(text, UriKind.Absolute, out var url) && url is { Scheme: "http" or "https", Host.Length: > 0 };
}
