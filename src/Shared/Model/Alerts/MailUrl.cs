using System.Net;

namespace Orchestrator.Shared.Model.Alerts;

/// <summary>The protection of the connection to a mail server.</summary>
public enum MailSecurity
{
    StartTls,
    Tls,

    /// <summary>Only for a relay on the node itself that needs no login.</summary>
    None,
}

/// <summary>A receiver of alerts by mail: <c>smtp[s]://[USER@]HOST[:PORT]?from=ADDRESS&amp;to=ADDRESS[&amp;secret=NAME]</c>.</summary>
public sealed record MailUrl
{
    private const string Example = "smtp://USER@mail.example?from=orch@example.com&to=ops@example.com&secret=NAME";
    private const string AddressCharacters = ".!#$%&'*+-/=?^_`{|}~";
    private const int MaxAddressLength = 254;

    /// <summary>The host, with the port if the URL has one.</summary>
    public required string Server { get; init; }

    public required string Host { get; init; }
    public required int Port { get; init; }
    public required MailSecurity Security { get; init; }
    public required string From { get; init; }

    /// <summary>A receiver has one recipient, so that a refused address holds back nobody else's alerts.</summary>
    public required string To { get; init; }

    public string? User { get; init; }

    /// <summary>The name of the secret with the user's password.</summary>
    public string? Secret { get; init; }

    public static bool HasScheme(string url) =>
        url.StartsWith("smtp://", StringComparison.OrdinalIgnoreCase) || url.StartsWith("smtps://", StringComparison.OrdinalIgnoreCase);

    /// <summary>One URL for each address of <c>to=</c>, which may be repeated or have commas.</summary>
    public static IEnumerable<string> SplitRecipients(string url)
    {
        if (url.Split('?', 2) is not [var server, var query])
            return [url];
        var parameters = query.Split('&').ToLookup(parameter => parameter.StartsWith("to=", StringComparison.Ordinal));
        var recipients = parameters[true].SelectMany(parameter => parameter["to=".Length..].Split(',')).ToList();
        return recipients.Count < 2 ? [url] : recipients.Select(to => $"{server}?{string.Join('&', parameters[false].Append($"to={to}"))}");
    }

    /// <summary>Null if the URL has another scheme, or is invalid.</summary>
    public static MailUrl? Find(string url) => HasScheme(url) ? Parse(url, out _) : null;

    /// <param name="url">It must have a scheme of mail.</param>
    /// <param name="problem">It repeats no part of the URL, in which a user may have written a password.</param>
    public static MailUrl? Parse(string url, out string? problem)
    {
        var parts = url.Split('?', 2);
        var (scheme, authority) = parts[0].Split("://", 2) is [var before, var after] ? (before, after.TrimEnd('/')) : ("", "");

        // Many user names are addresses, so the last "@" ends the user.
        var at = authority.LastIndexOf('@');
        var user = at < 0 ? null : authority[..at];
        var server = Uri.TryCreate($"smtp://{authority[(at + 1)..]}", UriKind.Absolute, out var parsed) ? parsed : null;
        var values = new Dictionary<string, string>(StringComparer.Ordinal);
        problem = ReadQuery(parts is [_, var query] ? query : "", values);
        if (user?.Contains(':', StringComparison.Ordinal) == true)
            problem = "a password does not belong in the URL: store it with \"orch secret create NAME -\", and add &secret=NAME";
        else if (server is not { Host.Length: > 0, AbsolutePath: "/", Fragment: "", Port: not 0 })
            problem = $"expected the mail server's name, as in '{Example}'";
        problem ??= CheckAddress(values, "from") ?? CheckAddress(values, "to") ?? CheckLogin(user, values.GetValueOrDefault("secret"));
        if (problem is not null)
            return null;
        var host = server!.IdnHost;
        var security = ChooseSecurity(scheme, host, user);
        return new()
        {
            Server = server.Authority, Host = host, Security = security, From = values["from"], To = values["to"],
            Port = server.Port > 0 ? server.Port : security switch { MailSecurity.Tls => 465, MailSecurity.StartTls => 587, _ => 25 },
            User = user is null ? null : Uri.UnescapeDataString(user), Secret = values.GetValueOrDefault("secret"),
        };
    }

    public override string ToString() => Server;

    private static MailSecurity ChooseSecurity(string scheme, string host, string? user)
    {
        if (scheme.Equals("smtps", StringComparison.OrdinalIgnoreCase))
            return MailSecurity.Tls;
        var isLoopback = host == "localhost" || (IPAddress.TryParse(host, out var address) && IPAddress.IsLoopback(address));
        return isLoopback && user is null ? MailSecurity.None : MailSecurity.StartTls;
    }

    private static string? ReadQuery(string query, Dictionary<string, string> values)
    {
        foreach (var parameter in query.Split('&', StringSplitOptions.RemoveEmptyEntries))
        {
            if (parameter.Split('=', 2) is not [("from" or "to" or "secret") and var key, var value])
                return $"a mail URL has only the parameters from, to and secret, as in '{Example}'";
            if (!values.TryAdd(key, Uri.UnescapeDataString(value)))
                return $"{key}= is given twice";
        }

        return null;
    }

    private static string? CheckAddress(Dictionary<string, string> values, string key)
    {
        if (!values.TryGetValue(key, out var address))
            return $"{key}= is missing. Put the URL in quotes, as in '{Example}'";
        var isValid = address.Length <= MaxAddressLength && address.Split('@') is [var name, var domain]
            && HasLabels(name, AddressCharacters) && HasLabels(domain, "-");
        return isValid ? null : $"{key}= needs an address such as ops@example.com, in ASCII and without a name";

        static bool HasLabels(string text, string others) => text.Split('.')
            .All(label => label.Length > 0 && label.All(c => char.IsAsciiLetterOrDigit(c) || others.Contains(c, StringComparison.Ordinal)));
    }

    private static string? CheckLogin(string? user, string? secret) => (user, secret) switch
    {
        (null, null) => null,
        (null or "", _) => "a login needs its user before the server, as in smtp://USER@mail.example",
        (_, null or "") => "a login needs a password: store it with \"orch secret create NAME -\", and add &secret=NAME",
        _ => Uri.UnescapeDataString(user).Any(char.IsControl) ? "the user has a control character" : null,
    };
}
