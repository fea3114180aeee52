using Microsoft.AspNetCore.Http;

namespace Orchestrator.Shared.Http;

/// <summary>A call of the API that changed something, entered a container, or was refused.</summary>
/// <param name="Reference">The path's first argument, the first tag of a build, or the id of a new container.</param>
/// <param name="Status">Null for a call that goes on, such as a build or a forwarded connection.</param>
public sealed record AuditedCall(DateTimeOffset At, string Client, string Address, string Reference, int? Status)
{
    /// <summary>Its method and path, without the query, which may hold the values of build arguments.</summary>
    public required string Request { get; init; }

    /// <summary>The object that <see cref="Reference"/> meant at the time of the call; null if there was none.</summary>
    public CallSubject? Subject { get; init; }

    /// <summary>Null for a call whose change Apply records, and for one that only prepares another.</summary>
    public CallAction? Action { get; init; }

    /// <summary>The route's purpose for a refusal, such as "remove services"; null if no route has seen the call.</summary>
    public string? Purpose { get; init; }

    /// <summary>The path of a copy, or the like. It is the client's text, and not masked yet.</summary>
    public string? Detail { get; init; }

    public CallProgram? Program { get; init; }

    /// <summary>The response was "not found", because the subject is not the deployer's.</summary>
    public bool IsHidden { get; init; }

    public bool IsRefused => IsHidden || Status is StatusCodes.Status401Unauthorized or StatusCodes.Status403Forbidden;

    /// <summary>Whether the audit trail gets a record of the call itself. A call that has failed has done nothing.</summary>
    public bool HasRecord => IsRefused || (Action is not null && Status is not >= StatusCodes.Status400BadRequest);

    /// <summary>The request with the subject's name, which outlasts an id.</summary>
    public string Text => Subject is null || Subject.Name == Reference ? Request : $"{Request} ({Subject.Name})";
}

/// <summary>The object of an <see cref="AuditedCall"/>.</summary>
public sealed record CallSubject(string Name, string? Stack)
{
    /// <summary>The variables of a container of this host, as <c>NAME=VALUE</c>. A command may repeat their values.</summary>
    public IReadOnlyList<string> Env { get; init; } = [];

    /// <summary>Without the variables.</summary>
    public override string ToString() => Name;
}

/// <summary>The program that a call's body asks for. Its handler sets it as a feature of the call, before it starts the program.</summary>
/// <param name="Env">The call's own variables, as <c>NAME=VALUE</c>. They are only used to mask the command.</param>
public sealed record CallProgram(IReadOnlyList<string> Command, IReadOnlyList<string> Env)
{
    /// <summary>The id of the container that the call has created.</summary>
    public string? ContainerId { get; init; }

    /// <summary>The image of that container.</summary>
    public string? Image { get; init; }
}
